/**
 * Checks with real engines that randomly generated circuits compile to valid HCL and JSON, and that the HCL is
 * canonically formatted.
 */
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { emitHcl } from "../../../src/compiler/emit/hcl.ts";
import { emitJson } from "../../../src/compiler/emit/json.ts";
import type { Configuration } from "../../../src/compiler/model.ts";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { withoutBarriers } from "../../../src/compiler/testing/without-barriers.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";
import { circuitFile, declarations } from "../../differential/circuit-generator.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import type { Workspace } from "../workspace.ts";

vi.setConfig({ testTimeout: 300_000 });

const engines = findEngines();

const ids = Array.from({ length: 20 }, (_, index) => index);
const [texts] = (await fc.sample(fc.tuple(...ids.map(circuitFile)), { numRuns: 1 })) as [string[]];

const sources = (count = texts.length): readonly SourceFile[] => [
  new SourceFile("declarations.circuit.hcl", declarations),
  ...texts.slice(0, count).map((text, id) => new SourceFile(`c${id}.circuit.hcl`, text)),
];

const compile = (files: readonly SourceFile[]): Configuration =>
  compileFiles(files, { directory: ".", kinds });

/** Appends the source of up to three circuit files that the error output mentions. */
function appendCircuitSources(output: string): string {
  const named = new Set([...output.matchAll(/\bc(\d+)\.circuit/g)].map(([, id]) => Number(id)));
  return [output, ...[...named].slice(0, 3).map((id) => `c${id}.circuit.hcl:\n${texts[id]}`)].join("\n");
}

function expectNoErrors(found: readonly Diagnostic[]): void {
  const errors = found.filter(({ severity }) => severity === "error");
  const lines = errors.map(({ summary, detail, range }) =>
    [summary, detail, range?.file.name, range?.file.text.slice(range.start, range.end)].join(" | "),
  );
  expect(lines, appendCircuitSources(lines.join("\n"))).toEqual([]);
}

describe("generated circuits", () => {
  it("compile deterministically and without errors", () => {
    const [one, other] = [compile(sources()), compile(sources())];
    expectNoErrors(one.diagnostics);
    expect(one.circuits.length).toBeGreaterThan(ids.length * 1.25);
    expect(emitHcl(one)).toEqual(emitHcl(other));
    expect(emitJson(one)).toEqual(emitJson(other));
  });

  it("pass the validation of their values", () => {
    const provider = createProvider({ sessions: createSessionPool() });
    expectNoErrors(validateConfiguration({ configuration: compile(sources()), provider, variables: [] }));
  });

  it("compile to HCL and to JSON that the compiler reads as the same resources", () => {
    const configuration = compile(sources());
    const addresses = ({ resources }: Configuration) =>
      resources.map(({ address, dependsOn }) => [address, dependsOn]);
    for (const emit of [emitHcl, emitJson]) {
      const outputs = [...emit(configuration)].filter(([name]) => !name.startsWith("conn3x_override"));
      const reread = compile(outputs.map(([name, text]) => new SourceFile(name, text)));
      expectNoErrors(reread.diagnostics);
      expect(new Set(addresses(withoutBarriers(reread)))).toEqual(new Set(addresses(configuration)));
    }
  });
});

describe.each(withTitles(engines))("%s", (_, engine) => {
  const open = providerWorkspaces();
  const workspaceWith = (files: Readonly<Record<string, string>>): Workspace => open(engine, files);
  const expectSuccess = async (run: ReturnType<Workspace["run"]>): Promise<void> => {
    const { status, stdout, stderr } = await run;
    expect(status, appendCircuitSources(stdout + stderr)).toBe(0);
  };

  it("accepts the formatting of the compiled circuits", async () => {
    const files = Object.fromEntries(emitHcl(compile(sources())));
    await expectSuccess(workspaceWith(files).run(["fmt", "-check", "-diff", "-recursive", "-no-color"]));
  });

  it.each([
    ["HCL", emitHcl],
    ["JSON", emitJson],
  ] as const)("validates the first circuits when they are compiled to %s", async (_, emit) => {
    const workspace = workspaceWith(Object.fromEntries(emit(compile(sources(5)))));
    await expectSuccess(workspace.run(["validate", "-no-color"], 240_000));
  });
});

/**
 * Checks that the embedded engine plans the same values from circuits as a real engine plans from the compiled files.
 * The state is empty, so no existing objects are read.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { emitHcl } from "../../../src/compiler/emit/hcl.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { unmarkDeep } from "../../../src/values/marks.ts";
import { isPlainObject, type Plain, toPlain } from "../../../src/values/plain-data.ts";
import { Unknown, type Value } from "../../../src/values/value.ts";
import { circuitNames, compileAsModules, compileCircuit, inputs } from "../../differential/circuit-corpus.ts";
import { findEngines } from "../engine.ts";
import { barrierAddress } from "../json.ts";
import { createOfflineSessions } from "../offline-sessions.ts";
import { openWorkspace } from "../workspace.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 180_000 });

/** The circuits that use features which the embedded engine rejects. Its own tests cover those errors. */
const refused = new Set(["lifecycle-and-removal"]);

const comparable = circuitNames.filter(
  (name) => compileCircuit(name).unsupportedBlocks.length === 0 && !refused.has(name),
);
const [engine] = findEngines();

type Planned = Readonly<Record<string, unknown>>;

/**
 * Converts a value to OpenTofu's JSON plan format, which omits unknown attributes and shows unknown elements as null.
 */
function planJson(plain: Plain): unknown {
  if (plain instanceof Unknown) return null;
  if (Array.isArray(plain)) return plain.map(planJson);
  if (!isPlainObject(plain)) return plain;
  const known = Object.entries(plain).filter(([, value]) => !(value instanceof Unknown));
  return Object.fromEntries(known.map(([name, value]) => [name, planJson(value)]));
}

async function planEmbedded(name: string): Promise<Planned> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-plan-"));
  const sessions = createOfflineSessions();
  const provider = createProvider({ sessions });
  const input = inputs[name];
  try {
    const run = await startRun({
      configuration: compileCircuit(name),
      provider,
      variables: input === undefined ? [] : [{ ...input, source: "-var" }],
      statePath: join(directory, "terraform.tfstate"),
      mode: "normal",
      refresh: true,
      lockTimeout: 0,
      parallelism: 8,
      events: () => undefined,
    });
    await run.close();
    expect(run.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    const after = (value: Value) => planJson(toPlain(unmarkDeep(value).value));
    return Object.fromEntries(run.plan!.changes.map((change) => [change.address, after(change.after)]));
  } finally {
    await provider.close();
    await sessions.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

describe.skipIf(engine === undefined)("plans of circuits", () => {
  let expected: Planned;
  beforeAll(async () => {
    const provider = await bundleProvider("test/engines/uncompared-process.ts");
    const workspace = openWorkspace({ engine: engine!, files: compileAsModules(emitHcl), provider });
    try {
      await workspace.run(["get"]);
      const { plan, stdout, stderr } = await workspace.plan();
      if (plan === undefined) throw new Error(stdout + stderr);
      expected = Object.fromEntries(
        plan.resource_changes!.flatMap(({ address, change }) =>
          barrierAddress.test(address) ? [] : [[address, change.after]],
        ),
      );
    } finally {
      workspace.remove();
      rmSync(provider.directory, { recursive: true, force: true });
    }
  });
  afterAll(() => vi.resetConfig());

  it("are compared for most of the fixture circuits", () => {
    expect(comparable.length).toBeGreaterThan(30);
  });

  it.each(comparable)("%s", async (name) => {
    const prefix = `module.${name}.`;
    const real = Object.entries(expected).filter(([address]) => address.startsWith(prefix));
    expect(await planEmbedded(name)).toEqual(
      Object.fromEntries(real.map(([address, after]) => [address.slice(prefix.length), after])),
    );
  });
});

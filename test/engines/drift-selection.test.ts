/** Checks that the selection options of `conn3x drift` select the same instances with every engine. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { openSite, type Site } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines } from "./engine.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

let site: Site;
beforeAll(async () => {
  site = await openSite();
  const other = `  step "later" {
    file {
      path    = "${site.host.root}/srv/site/later"
      content = "later"
    }
  }
  handler`;
  expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0, stderr: "" });
  for (const name of ["page", "token"]) writeFileSync(site.path(`srv/site/${name}`), "by hand");
  // Adds a step that has not been applied yet.
  site.write(site.circuit.replace("  handler", other));
});
afterAll(async () => {
  await site?.remove();
});

const conn3x = (...args: readonly string[]) =>
  program.run(args, { cwd: site.directory, env: { TF_CLI_CONFIG_FILE: "/dev/null" } });

const engines: readonly (readonly [string, readonly string[]])[] = [
  ["embedded", []],
  ...findEngines().map(({ name, program: path }): [string, string[]] => [name, [`-engine=${path}`]]),
];

describe.each(engines)("%s", (_, engine) => {
  /** Runs `conn3x drift` and returns the exit status, the drifted steps and the diagnostic summaries. */
  const drift = async (...args: readonly string[]) => {
    const { status, stdout } = await conn3x("drift", "-json", ...engine, ...args);
    const { drift, diagnostics } = JSON.parse(stdout);
    return [
      status,
      drift.map(({ step }: { step: string }) => step).sort(),
      diagnostics.map(({ summary }: { summary: string }) => summary),
    ];
  };

  test.each([
    ['-target=conn3x_file.web__token["web1"]', 2, ["page", "token"]],
    ["-step=site", 0, []],
    ["-limit=web*", 2, ["later", "page", "token"]],
    ["-step=token", 2, ["token"]],
    ["-step=later", 2, ["later"]],
  ])("%s", async (option, status, steps) => {
    expect(await drift(option)).toEqual([status, steps, []]);
  });

  test("rejects step and host names that match nothing", async () => {
    expect(await drift("-step=pgae")).toEqual([1, [], ["Unknown step or handler pgae"]]);
    expect(await drift("-limit=db*")).toEqual([1, [], ["Unknown host db*"]]);
  });

  test("runs while the state is locked", async () => {
    const lock = join(site.directory, ".terraform.tfstate.lock.info");
    const info = {
      ID: "an-id",
      Operation: "OperationTypeApply",
      Who: "somebody@elsewhere",
      Created: "2026-01-01T00:00:00Z",
    };
    writeFileSync(lock, JSON.stringify(info));
    expect(await drift("-step=page")).toEqual([2, ["page"], []]);
    rmSync(lock);
  });
});

/**
 * Engines print instance IDs, so the ID of a `line` must not reveal its text. Every engine must also refuse the
 * state of a development build, in which the ID could contain the text.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { openWorkspace } from "./workspace.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

let provider: { readonly directory: string };
let site: Site;

beforeAll(async () => {
  provider = await bundleProvider("provider/main.ts");
  site = await openSite();
});
afterAll(async () => {
  if (provider !== undefined) rmSync(provider.directory, { recursive: true, force: true });
  await site?.remove();
});

const conn3x = (...args: readonly string[]) => program.run(args, { cwd: site.directory });
const secret = "hunter2";
const statePath = () => join(site.directory, "terraform.tfstate");

function downgradeState(): void {
  const state = JSON.parse(readFileSync(statePath(), "utf8"));
  for (const { instances } of state.resources) for (const instance of instances) instance.schema_version = 0;
  writeFileSync(statePath(), JSON.stringify({ ...state, serial: state.serial + 1 }));
}

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("keeps the line's text out of its ID, and refuses the state of a development build", async () => {
    const path = `${site.host.root}/srv/site/app`;
    const line = `  step "entry" {
    line {
      path   = "${path}"
      line   = "password = ${secret}"
      create = true
    }
  }
  handler`;
    site.write(site.circuit.replace("  handler", line));
    expect(await conn3x("compile")).toMatchObject({ status: 0 });
    const alone = openWorkspace({ engine, provider, files: {}, directory: site.directory });
    const applied = await alone.apply();
    expect(applied, applied.stderr).toMatchObject({ status: 0 });
    const refreshed = await alone.run(["refresh", "-no-color"]);
    expect(refreshed.stdout).toMatch(/conn3x_line\S+ Refreshing state\.\.\.( \[id=<sensitive>\])?\n/);
    expect(refreshed.stdout).not.toContain(secret);

    downgradeState();
    for (const { status, stdout, stderr } of [
      await conn3x("plan"),
      await conn3x("plan", `-engine=${engine.program}`),
      await alone.plan(),
    ]) {
      expect(status).toBe(1);
      expect((stdout + stderr).match(/Unsupported state from a development build/g), stderr).toHaveLength(1);
    }
    // Follow the advice of the error.
    const addresses = (await alone.run(["state", "list"])).stdout.match(/^conn3x_.+/gm)!;
    expect(await conn3x("state", "rm", ...addresses)).toMatchObject({ status: 0 });
    expect(await conn3x("apply", "-adopt", "-auto-approve")).toMatchObject({ status: 0 });
    expect((await alone.destroy()).status).toBe(0);
  });
});

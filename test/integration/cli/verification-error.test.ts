/** The error for an object that still differs after the apply. A `validate` command changes the new file to cause it. */
import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;
let site: Site;

beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
});
afterAll(() => site.remove());

async function applyWithMode(mode: string): Promise<string> {
  rmSync(site.path("srv/site/page"), { force: true });
  site.write(site.circuit.replace('mode    = "0640"', `mode = ${mode}\nvalidate = "chmod 600 %s"`));
  const { stdout, stderr } = await program.run(["apply", "-auto-approve"], { cwd: site.directory });
  return (stdout + stderr).replace(/\s+/g, " ");
}

test("shows the actual and the expected value", async () => {
  expect(await applyWithMode('"0640"')).toContain('"mode" is "0600" instead of "0640"');
});

test("shows neither value if the setting is sensitive", async () => {
  const output = await applyWithMode('sensitive("0654")');
  expect(output).toContain('"mode" does not have the expected value');
  expect(output).not.toMatch(/"0654"|instead of/);
});

/** Tests the warnings of the security rules in a plan for which no analyzer is selected. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { step } from "../plan/step-text.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;
let site: Site;
beforeAll(async () => {
  program = await bundleReusedProgram();
}, 120_000);
beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site.remove());

const file = (name: string, ...settings: string[]) =>
  step(name, "file", [`path = "${site.path(name)}"`, ...settings]);

const configure = (steps: string, block = "circuit") =>
  site.write(
    `${block} ${site.circuit.slice(site.circuit.indexOf('"web" {'), site.circuit.indexOf('step "site"'))}${steps}}\n`,
  );

/** Runs a command that must succeed without printing the secret, and returns the rules that it warned about. */
async function listWarnings(line: string): Promise<readonly string[]> {
  const { status, stdout, stderr } = await program.run(line.split(" "), { cwd: site.directory });
  expect(status, stdout + stderr).toBe(0);
  expect(stdout + stderr).not.toContain("hunter");
  return stdout.match(/(?<=^Warning: .*\[security\/)[\w-]+/gm) ?? [];
}

test("warns once in each plan, without failing it or quoting the secret", { timeout: 120_000 }, async () => {
  configure(
    file("stored", 'content = upper(sensitive("hunter2"))', 'mode = "0600"') +
      file("open", 'content = ""', 'mode = "0666"'),
  );
  const both = ["unencrypted-state", "world-writable"];
  expect(await listWarnings("plan -out=saved")).toEqual(both);
  expect(await listWarnings("apply saved")).toEqual([]);
  expect(await listWarnings("apply -auto-approve -analyzer=rollout")).toEqual(both);
  expect(await listWarnings("plan -destroy")).toEqual([]);
  writeFileSync(
    join(site.directory, "rules.circuit.hcl"),
    'analyzer "security" {\nseverity = { world-writable = "warning", unencrypted-state = "off" }\n}\n',
  );
  expect(await listWarnings("plan")).toEqual(["world-writable"]);
});

test("does not warn about the state in a procedure, which has none", async () => {
  configure(file("a", 'content = sensitive("hunter2")', 'mode = "0666"'), "procedure");
  expect(await listWarnings("procedure -dry-run web")).toEqual(["world-writable"]);
});

test("does not warn in the plan that removes a secret", async () => {
  configure(file("a", 'content = sensitive("hunter2")', 'mode = "0600"'));
  expect(await listWarnings("apply -auto-approve")).toEqual(["unencrypted-state"]);
  configure(file("a", 'content = "public"'));
  expect(await listWarnings("plan")).toEqual([]);
});

test("flags the sensitive edits of a JSON plan", async () => {
  configure(file("a", 'content = sensitive("hunter2")', 'mode = "0600"'));
  await listWarnings("apply -auto-approve");
  configure(file("a", 'content = "public"', 'mode = "0644"'));
  await listWarnings("plan -out=saved");
  const { stdout } = await program.run(["show", "-json", "saved"], { cwd: site.directory });
  expect(JSON.parse(stdout).resource_changes[0].conn3x.edits).toEqual([
    { path: ["content"], before: "hunter2", after: "public", before_sensitive: true, after_sensitive: true },
    { path: ["mode"], before: "0600", after: "0644" },
  ]);
});

/** Checks that the examples are valid and can be planned without a reachable host. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

const examples = join(import.meta.dirname, "../../../examples");
let program: Program;
let copies: string;

beforeAll(async () => {
  program = await bundleProgram();
  copies = mkdtempSync(join(tmpdir(), "conn3x-examples-"));
  cpSync(examples, copies, { recursive: true });
});

afterAll(() => {
  if (copies !== undefined) rmSync(copies, { recursive: true });
});

/**
 * The other examples are tested in `test/e2e/examples`, `test/e2e/constructs.test.ts` and
 * `test/engines/plugin-package.test.ts`.
 */
test.each([
  ["fleet", "main.circuit.hcl"],
  ["web", "web.circuit.hcl"],
])("validates and plans the %s example", async (name, root) => {
  const cwd = join(copies, name);
  expect(await program.run(["validate"], { cwd })).toMatchObject({ status: 0, stderr: "" });
  // A plan connects to its hosts, so they are moved to a closed port on loopback.
  const file = join(cwd, root);
  const local = readFileSync(file, "utf8")
    .replaceAll('"192.0.2.', '"127.0.1.')
    .replaceAll('"198.51.100.', '"127.0.2.')
    .replace("port = 2222", "port = 1")
    .replace("ssh {", "ssh {\n port = 1");
  writeFileSync(file, local);
  const planned = await program.run(["plan", "-detailed-exitcode"], { cwd });
  expect(planned).toMatchObject({ status: 2, stderr: "" });
  expect(planned.stdout).toMatch(
    /^Plan: .+ were not read\. ([1-9]\d*) of \1 hosts will change\. [1-9]\d* to create\b/m,
  );
  expect(await program.run(["compile", "-check"], { cwd })).toMatchObject({ status: 1, stderr: "" });
});

test("orders the circuits of the production example for OpenTofu", async () => {
  const { stdout, stderr } = await program.run(["compile", "-check"], { cwd: join(copies, "production") });
  expect(stdout + stderr).not.toMatch(/^(Warning|Error): /m);
});

test("rejects the placeholders for keys in the production runbook", async () => {
  const cwd = join(copies, "production");
  const runbook = readFileSync(join(cwd, "README.md"), "utf8");
  writeFileSync(join(cwd, "people.auto.tfvars"), /^```hcl people\.auto\.tfvars\n([^`]+)/m.exec(runbook)![1]!);
  const { status, stderr } = await program.run(["validate"], { cwd });
  expect(status).toBe(1);
  expect(stderr).toContain("Replace the placeholder");
});

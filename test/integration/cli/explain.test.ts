/**
 * `conn3x explain`, and the hint that refers to it.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { explainedCodes } from "../../../src/cli/explain/explained-codes.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let cwd: string;
const conn3x = (...args: string[]) => program.run(args, { cwd, env: { COLUMNS: "60" } });

beforeAll(async () => {
  program = await bundleProgram();
  cwd = mkdtempSync(join(tmpdir(), "conn3x-explain-"));
  // The configuration has two dependency cycles, which must not affect explain.
  const circuit = (name: string) => `circuit "${name}" {
  hosts = { web1 = "192.0.2.1" }
  step "${name}" {
    command { run = "true" }
    notify     = [handler.restart]
    depends_on = [handler.restart]
  }
  handler "restart" {
    command { run = "true" }
  }
}
`;
  writeFileSync(join(cwd, "main.circuit.hcl"), circuit("a") + circuit("b"));
});

afterAll(() => rmSync(cwd, { recursive: true, force: true }));

test("prints an explanation that is wrapped to the terminal, except for its example", async () => {
  const { status, stdout, stderr } = await conn3x("explain", "host-key-changed");
  expect([status, stderr]).toEqual([0, ""]);
  expect(stdout).toMatch(/^host-key-changed: The host key has changed\n\n/);
  expect(stdout).toContain("\n    # For a port other than 22: ssh-keygen -R '[web1.example.org]:2222'\n");
  expect(stdout.split("\n").filter((line) => line.length > 60 && !line.startsWith("    "))).toEqual([]);
});

test("prints a shared explanation under the requested code", async () => {
  expect((await conn3x("explain", "state-journal-corrupt")).stdout).toMatch(
    /^state-journal-corrupt: The journal/,
  );
});

test("lists the explained codes if there is no argument", async () => {
  const { status, stdout } = await conn3x("explain");
  expect([status, stdout.match(/(?<=^ {2})[a-z-]+/gm)?.sort()]).toEqual([0, explainedCodes]);
});

test("succeeds for a valid code without an explanation", async () => {
  const { status, stdout } = await conn3x("explain", "missing-comma");
  expect([status, stdout]).toEqual([0, expect.stringContaining("missing-comma is a valid diagnostic code")]);
});

test.each(["security/world-writable", "world-writable"])("describes the analyzer rule %s", async (id) => {
  const { status, stdout } = await conn3x("explain", id);
  expect([status, stdout]).toEqual([
    0,
    expect.stringMatching(/^security\/world-writable: .*Correct example:/s),
  ]);
});

test("fails with a suggestion for an unknown code", async () => {
  const { status, stdout, stderr } = await conn3x("explain", "state-lockd");
  expect([status, stdout]).toEqual([1, ""]);
  expect(stderr.replace(/\s+/g, " ")).toContain('Did you mean "state-locked"?');
});

test("ends only the first error of a code with a hint", async () => {
  const [, first, second] = (await conn3x("validate")).stderr.split("\nError: ");
  expect(first).toMatch(/\n\nRun "conn3x explain dependency-cycle" for more information\.\n$/);
  expect(second).toContain("Dependency cycle");
  expect(second).not.toContain("conn3x explain");
});

test("adds no hint to JSON output", async () => {
  const { stdout, stderr } = await conn3x("validate", "-json");
  expect(stdout).toContain('"dependency-cycle"');
  expect(stdout + stderr).not.toContain("conn3x explain");
});

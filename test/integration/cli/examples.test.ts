/**
 * Checks that the examples are valid and can be planned without a reachable host, because there is no state to refresh
 * yet.
 */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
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
test.each(["fleet", "web"])("validates and plans the %s example", async (name) => {
  const cwd = join(copies, name);
  expect(await program.run(["validate"], { cwd })).toMatchObject({ status: 0, stderr: "" });
  const planned = await program.run(["plan", "-detailed-exitcode"], { cwd });
  expect(planned).toMatchObject({ status: 2, stderr: "" });
  expect(planned.stdout).toMatch(/^Plan: ([1-9]\d*) of \1 hosts? will change\. [1-9]\d* to create\b/m);
  expect(await program.run(["compile", "-check"], { cwd })).toMatchObject({ status: 1, stderr: "" });
});

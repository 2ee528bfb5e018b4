/**
 * Tests where Markdown and HTML reports are written, and the other output of those commands. test/engines/browser tests
 * the HTML page.
 */
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 120_000 });

let program: Program;
let site: Site;
beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
});
afterAll(async () => {
  await site?.remove();
});

const conn3x = (...args: string[]) => program.run(args, { cwd: site.directory, input: "yes\n" });
const page = () => readFileSync(join(site.directory, "page.html"), "utf8");

test.each([
  [["-format=html", "-out=missing/page.html"], "Failed to write report"],
  [["-out=saved"], "-out requires -format=html"],
])("rejects apply %j before changing the host", async (options, error) => {
  expect(await conn3x("apply", ...options)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(error),
  });
  expect(existsSync(site.path("srv/site"))).toBe(false);
});

test("writes the HTML report to -out instead of a saved plan, and replaces the previous report after an error", async () => {
  const { status, stdout } = await conn3x("plan", "-format=html", "-out", "page.html", "-detailed-exitcode");
  expect([status, stdout]).toEqual([2, expect.stringContaining("Plan: 1 of 1 host will change.")]);
  expect(page()).toContain(
    "<title>Conn3x plan: 1 of 1 host will change. 3 to create; 1 handler to run.</title>",
  );
  // A limit that matches no host is also an error (ansible/ansible#14693).
  expect(await conn3x("plan", "-format=html", "-out=page.html", "-limit=wbe1")).toMatchObject({ status: 1 });
  expect(page()).toContain("<summary>Error: Unknown host");
});

test("prints the apply result to standard output, and the plan and approval prompt to standard error", async () => {
  const { stdout, stderr } = await conn3x("apply", "-format=markdown");
  expect(stdout).toMatch(/^### Conn3x apply\n\n\*\*Apply complete.*3 created; 1 handler ran/);
  expect(stderr).toMatch(/Plan: 1 of 1 host will change.*Enter a value:/s);
});

test("drift exits with 2 when it reports drift as Markdown", async () => {
  writeFileSync(site.path("srv/site/page"), "by hand\n");
  chmodSync(site.path("srv/site/page"), 0o644);
  const { status, stdout } = await conn3x("drift", "-format=markdown");
  expect([status, stdout]).toEqual([
    2,
    expect.stringMatching(/^### Conn3x drift\n.*\n- +hello\n\+ +by hand\n/s),
  ]);
});

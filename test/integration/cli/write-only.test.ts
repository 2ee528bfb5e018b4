/**
 * Tests that a write-only value is never printed, stored or logged, whether as plain text, a hash or base64. This
 * includes the files that contain other sensitive values by design.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { expectNoTrace, listFilesWithTrace } from "../../support/secret-traces.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 120_000 });

let program: Program;
let site: Site;
beforeEach(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  site.write(circuit(site));
  useSecret(0);
});
afterEach(async () => {
  await site?.remove();
});

const secrets = ["0ne-pl4nted-secret", "an0ther-pl4nted-secret"];

/** Returns a circuit that reads the secret from a file, so that only the write-only setting receives it. */
const circuit = ({ circuit: text }: Site): string =>
  text.replace(
    /content = var\.secret\n/,
    `secret_content = file("\${path.module}/secret")\n      validate       = "echo %s; cat %s"\n`,
  );

const useSecret = (index: number) => writeFileSync(join(site.directory, "secret"), secrets[index]!);
const readHostToken = () => readFileSync(site.path("srv/site/token"), "utf8");

async function run(...args: string[]) {
  const outcome = await program.run(args, { cwd: site.directory });
  expect([args, outcome.stderr]).toEqual([args, expect.not.stringContaining("Error")]);
  expectNoTrace(args.join(" "), outcome.stdout + outcome.stderr, secrets);
  return outcome;
}

/** The source of the secret is the positive control of the search. */
function expectNoTraceInFiles(): void {
  expect(listFilesWithTrace(site.directory, secrets)).toEqual(["secret"]);
}

test("never prints, stores or logs a write-only value", async () => {
  for (const args of [["validate"], ["compile"], ["plan"], ["plan", "-json"]]) await run(...args);
  await run("plan", "-out=saved", "-plan-json=plan.json");
  await run("show", "saved");
  await run("show", "-json", "saved");
  await run("apply", "-log=log", "saved");
  expect(readHostToken()).toBe(secrets[0]);
  expectNoTraceInFiles();
  expect((await run("plan", "-detailed-exitcode")).status).toBe(0);
  for (const args of [
    ["show"],
    ["show", "-json"],
    ["state", "pull"],
    ["state", "show", "conn3x_file.web__token"],
  ])
    await run(...args);
});

test("reports drift and edits without showing the value, and a saved plan writes the planned value", async () => {
  await run("apply", "-auto-approve");
  writeFileSync(site.path("srv/site/token"), secrets[1]!);
  const drift = await run("drift");
  expect([drift.status, drift.stdout]).toEqual([
    2,
    expect.stringContaining("secret_content (sensitive) differs on the host"),
  ]);
  await run("drift", "-json");
  await run("apply", "-auto-approve", "-json", "-log=log");
  expect(readHostToken()).toBe(secrets[0]);
  useSecret(1);
  const edited = await run("plan", "-out=saved");
  expect(edited.stdout).toContain("its secret_content changed in the configuration");
  await run("apply", "saved");
  expect(readHostToken()).toBe(secrets[1]);
  expect((await run("plan", "-detailed-exitcode")).status).toBe(0);
  expectNoTraceInFiles();
});

test("evaluates a reference to a write-only setting as null", async () => {
  const output = 'output "token" {\n  value = conn3x_file.web__token["web1"].secret_content == null\n}\n';
  site.write(output + circuit(site));
  await run("apply", "-auto-approve");
  expect((await run("output", "token")).stdout).toBe("true\n");
  expectNoTraceInFiles();
});

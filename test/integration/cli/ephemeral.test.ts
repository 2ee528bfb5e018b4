/**
 * Tests that ephemeral variables reach hosts but never appear in the output, the state, a saved plan or a log. Applying
 * a saved plan requires their values again.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { expectNoTrace, listFilesWithTrace } from "../../support/secret-traces.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 120_000 });

const secrets = ["0ne-pl4nted-secret", "an0ther-pl4nted-secret"] as const;

let program: Program;
let site: Site;
beforeEach(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  site.write(
    site.circuit
      .replace('  default   = "s3cret"\n  sensitive = true\n', "  type      = string\n  ephemeral = true\n")
      .replace(/output "secret" \{[^}]*\}\n/, 'locals {\n  token = "<${var.secret}>"\n}\n')
      .replace(/content = var\.secret\n/, "secret_content = local.token\n"),
  );
});
afterEach(async () => {
  await site?.remove();
});

const readHostToken = () => readFileSync(site.path("srv/site/token"), "utf8");

/** Runs `conn3x` and checks that the secret did not leak. If `secret` is undefined, the variable is left unset. */
async function run(secret: string | undefined, ...args: readonly string[]) {
  const outcome = await program.run(args, {
    cwd: site.directory,
    env: secret === undefined ? {} : { TF_VAR_secret: secret },
  });
  expectNoTrace(args.join(" "), outcome.stdout + outcome.stderr, secrets);
  expect(listFilesWithTrace(site.directory, secrets)).toEqual([]);
  return outcome;
}

test("writes an ephemeral value to the host and detects changes without storing or logging it", async () => {
  expect(await run(undefined, "validate")).toMatchObject({ status: 0 });
  const missing = await run(undefined, "plan");
  expect([missing.status, missing.stderr]).toEqual([1, expect.stringContaining("No value for variable")]);

  const applied = await run(secrets[0], "apply", "-auto-approve", "-v", "-log=log");
  expect([applied.status, readHostToken()]).toEqual([0, `<${secrets[0]}>`]);
  // The same search finds the secret on the host.
  expect(listFilesWithTrace(site.path("srv/site"), secrets)).toEqual(["token"]);
  expect((await run(secrets[0], "plan", "-detailed-exitcode", "-plan-json=plan.json")).status).toBe(0);
  expect(JSON.parse(readFileSync(join(site.directory, "plan.json"), "utf8")).variables).toEqual({
    text: { value: "hello" },
  });
  const edited = await run(secrets[1], "plan", "-json", "-detailed-exitcode");
  expect([edited.status, edited.stdout]).toEqual([2, expect.stringContaining("secret_content")]);
  writeFileSync(site.path("srv/site/token"), "by hand");
  expect((await run(secrets[0], "drift")).status).toBe(2);
  expect((await run(secrets[0], "apply", "-auto-approve")).status).toBe(0);
  expect(readHostToken()).toBe(`<${secrets[0]}>`);
});

test("requires the ephemeral value again to apply a saved plan", async () => {
  const [before, after] = secrets;
  expect((await run(before, "apply", "-auto-approve")).status).toBe(0);
  expect((await run(before, "plan", "-var=text=other", "-out=tfplan")).status).toBe(0);
  expect((await run(undefined, "show", "tfplan")).stdout).toContain(
    "its content changed in the configuration",
  );
  const without = await run(undefined, "apply", "tfplan");
  expect([without.status, without.stderr.replace(/\s+/g, " ")]).toEqual([
    1,
    expect.stringContaining("The variable is ephemeral, so its value is not stored in the saved plan"),
  ]);
  const narrowed = await run(before, "apply", "-var=text=third", "tfplan");
  expect([narrowed.status, narrowed.stderr]).toEqual([
    1,
    expect.stringContaining("Cannot use -var with a saved plan"),
  ]);
  const applied = await program.run(["apply", `-var=secret=${before}`, "-var=text=other", "tfplan"], {
    cwd: site.directory,
  });
  expect([applied.status, applied.stderr]).toEqual([0, ""]);
  expect(readFileSync(site.path("srv/site/page"), "utf8")).toBe("other\n");

  expect((await run(after, "plan", "-out=tfplan", "-var=text=other")).status).toBe(0);
  expect((await run(after, "apply", "tfplan")).status).toBe(0);
  expect(readHostToken()).toBe(`<${after}>`);
  expect((await run(after, "plan", "-var=text=other", "-detailed-exitcode")).status).toBe(0);
  rmSync(join(site.directory, "tfplan"));
  expect((await run(after, "destroy", "-auto-approve")).status).toBe(0);
});

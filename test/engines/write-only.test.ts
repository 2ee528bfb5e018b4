/**
 * Tests write-only settings with OpenTofu and Terraform. An ephemeral variable must reach the host without appearing in
 * a plan or state. The resulting state must be interchangeable with the embedded engine's.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { expectNoTrace, expectNoTraceInFile } from "../support/secret-traces.ts";
import { findEngines, withTitles } from "./engine.ts";
import { openWorkspace, type Workspace } from "./workspace.ts";

vi.setConfig({ testTimeout: 240_000, hookTimeout: 120_000 });

const secrets = ["0ne-pl4nted-secret", "an0ther-pl4nted-secret"] as const;

let provider: { directory: string };
let site: Site;
let workspace: Workspace | undefined;
beforeAll(async () => {
  provider = await bundleProvider("provider/main.ts");
});
afterAll(() => {
  rmSync(provider.directory, { recursive: true, force: true });
});
beforeEach(async () => {
  site = await openSite();
});
afterEach(async () => {
  workspace?.remove();
  await site?.remove();
});

/** Returns the site's circuit with write-only file content from an ephemeral variable. */
const circuit = ({ circuit: text }: Site): string =>
  text
    .replace('  default   = "s3cret"\n  sensitive = true\n', "  sensitive = true\n  ephemeral = true\n")
    .replace(/output "secret" \{[^}]*\}\n/, "")
    .replace(/content = var\.secret\n/, "secret_content = var.secret\n");

const onHost = () => readFileSync(site.path("srv/site/token"), "utf8");
const token = 'conn3x_file.web__token["web1"]';

const expectNoTraceIn = (name: string): void =>
  expectNoTraceInFile(join(site.directory, name), secrets, "srv/site/token");

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("writes an ephemeral value to the host without storing it", async () => {
    site.write(circuit(site));
    const compiled = await program.run(["compile"], { cwd: site.directory });
    expect([compiled.status, compiled.stderr]).toEqual([0, ""]);
    const environment: Record<string, string> = { TF_VAR_secret: secrets[0] };
    workspace = openWorkspace({ engine, files: {}, provider, environment, directory: site.directory });
    const w = workspace;
    const plan = async () => {
      const planned = await w.plan();
      expectNoTrace("plan", planned.stdout + planned.stderr + JSON.stringify(planned.plan), secrets);
      return planned;
    };

    expect((await plan()).status).toBe(2);
    expectNoTraceIn("tfplan");
    const applied = await w.apply();
    expect(applied.status, applied.stderr).toBe(0);
    expect(onHost()).toBe(secrets[0]);
    expectNoTraceIn("terraform.tfstate");
    expect((await plan()).status).toBe(0);

    writeFileSync(site.path("srv/site/token"), "by hand");
    const drifted = await plan();
    expect(drifted.status).toBe(2);
    expect(drifted.plan?.resource_drift?.map(({ address }) => address)).toEqual([token]);
    expect((await w.apply()).status).toBe(0);
    expect(onHost()).toBe(secrets[0]);

    environment.TF_VAR_secret = secrets[1];
    const later = openWorkspace({ engine, files: {}, provider, environment, directory: site.directory });
    const edited = await later.plan();
    expect(
      edited.plan?.resource_changes
        ?.filter(({ change }) => change.actions[0] !== "no-op")
        .map((c) => c.address),
    ).toEqual([token]);
    // If the value changes between plan and apply, the value at apply time is written.
    expect((await later.apply()).status).toBe(0);
    expect(onHost()).toBe(secrets[1]);
    expectNoTraceIn("terraform.tfstate");
    expect((await later.run(["plan", "-detailed-exitcode"])).status).toBe(0);
    expect((await later.destroy()).status).toBe(0);
    expect(() => onHost()).toThrow();
  });

  test("receives an ephemeral value from conn3x again for the apply", async () => {
    site.write(circuit(site));
    const file = join(site.directory, "values.tfvars");
    for (const [index, secret] of secrets.entries()) {
      writeFileSync(file, `secret = "${secret}"\ntext = "${index}"\n`);
      const given =
        index === 0 ? ["-var-file=values.tfvars"] : [`-var=secret=${secret}`, `-var=text=${index}`];
      const run = (...args: readonly string[]) =>
        program.run([...args, `-engine=${engine.program}`], {
          cwd: site.directory,
          env: { TF_CLI_CONFIG_FILE: "/dev/null" },
        });
      const applied = await run("apply", "-auto-approve", ...given);
      expect([applied.status, applied.stderr, onHost()]).toEqual([0, "", secret]);
      if (index === 0) continue;
      expect(
        (await run("plan", "-out=saved", '-replace=conn3x_file.web__page["web1"]', ...given)).status,
      ).toBe(0);
      expectNoTraceIn("saved");
      const without = await run("apply", "saved");
      expect([without.status, without.stderr]).toEqual([
        1,
        expect.stringContaining("No value for required variable"),
      ]);
      expect((await run("apply", "saved", ...given)).status).toBe(0);
    }
  });

  test("plans no changes after switching engines", async () => {
    site.write(circuit(site));
    const run = async (...args: string[]) => {
      const { status, stdout, stderr } = await program.run(args, {
        cwd: site.directory,
        env: { TF_CLI_CONFIG_FILE: "/dev/null", TF_VAR_secret: secrets[0] },
      });
      expectNoTrace(args.join(" "), stdout + stderr, secrets);
      expect([args, stderr]).toEqual([args, expect.not.stringContaining("Error")]);
      return { status, stdout };
    };
    const other = `-engine=${engine.program}`;
    await run("apply", "-auto-approve");
    expect(onHost()).toBe(secrets[0]);
    expect((await run("plan", "-detailed-exitcode", other)).status).toBe(0);
    writeFileSync(site.path("srv/site/token"), "by hand");
    const drift = await run("drift", other);
    expect([drift.status, drift.stdout]).toEqual([
      2,
      expect.stringContaining("secret_content (sensitive) differs on the host"),
    ]);
    await run("apply", "-auto-approve", other);
    expect(onHost()).toBe(secrets[0]);
    expect((await run("plan", "-detailed-exitcode")).status).toBe(0);
    const edited = await run("plan", "-var", "secret=x", other);
    expect(edited.stdout).toContain("its secret_content changed in the configuration");
  });
});

/**
 * Tests rule X11 with OpenTofu and Terraform run by `conn3x`. It puts secrets in every setting that can hold one, and
 * searches all output for them, including the provider logs and the compiled files.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import {
  allSecrets,
  circuit,
  driftedContent,
  environment,
  expectNoSecrets,
  loginSecrets,
} from "../integration/cli/planted-secrets.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { readUnpacked } from "../support/secret-traces.ts";
import { findEngines, withTitles } from "./engine.ts";

vi.setConfig({ testTimeout: 240_000, hookTimeout: 120_000 });

let program: Program;
let site: Site;
beforeAll(async () => {
  program = await bundleProgram();
});
beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site?.remove());

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  const runWithoutLeaks = async (status: number, ...args: readonly string[]) => {
    const outcome = await program.run([args[0]!, `-engine=${engine.program}`, ...args.slice(1)], {
      cwd: site.directory,
      env: { ...environment, TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" },
    });
    expectNoSecrets(outcome, args.join(" "));
    expect([args.join(" "), outcome.status, outcome.stdout + outcome.stderr]).toEqual([
      args.join(" "),
      status,
      expect.any(String),
    ]);
    return outcome;
  };

  test("X11: no output contains a secret, and no state contains a login secret", async () => {
    site.write(circuit(site));
    await runWithoutLeaks(0, "init");
    await runWithoutLeaks(0, "plan", "-json", "-v");
    await runWithoutLeaks(0, "apply", "-auto-approve", "-log=logs");
    expect(readFileSync(site.path("srv/content"), "utf8")).toContain(allSecrets.content);
    writeFileSync(site.path("srv/content"), driftedContent);
    await runWithoutLeaks(2, "plan", "-detailed-exitcode");
    await runWithoutLeaks(0, "apply", "-auto-approve", "-json", "-v");
    const failing =
      '  step "fails" {\n    command {\n      run = "echo ${var.command} >&2; exit 3"\n    }\n  }\n';
    site.write(circuit(site, failing));
    const failed = await runWithoutLeaks(1, "apply", "-auto-approve");
    expect(failed.stdout + failed.stderr).toMatch(/The output was:\s+\(sensitive value\)/);
    expect(readUnpacked(join(site.directory, "terraform.tfstate"))).toContain(allSecrets.content);
    for (const { name, parentPath } of filesIn(site.directory)) {
      const text = readUnpacked(join(parentPath, name));
      const secrets = name.startsWith("terraform.tfstate") ? loginSecrets : allSecrets;
      for (const value of Object.values(secrets))
        expect(text.includes(value), `${name} contains ${value}`).toBe(false);
    }
    site.write(circuit(site));
    await runWithoutLeaks(0, "destroy", "-auto-approve");
  });
});

const filesIn = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && !entry.parentPath.includes("providers") && entry.name !== "key",
  );

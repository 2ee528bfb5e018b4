/** Checks `conn3x lint -plan` with plans that plain OpenTofu and Terraform create. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readZipEntry, withZipEntry } from "../../src/platform/files/zip.ts";
import { builtProgram } from "../support/program.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const configuration = `variable "mode" { type = string }
variable "token" {
  default   = "s3cr3t-t0ken"
  sensitive = true
}
circuit "web" {
  hosts = { here = "localhost" }
  ssh { transport = "local" }
  step "open" {
    file {
      path    = "\${abspath(path.root)}/open.txt"
      content = var.token
      mode    = var.mode
    }
  }
  step "allowed" {
    allow_findings = { "security/world-writable" = "A shared scratch file." }
    file {
      path    = "\${abspath(path.root)}/allowed.txt"
      content = "shared"
      mode    = "0666"
    }
  }
}
`;

/** Saves a plan as `tfplan` and `plan.json`. The mode is known only from the plan, so plain `lint` cannot check it. */
async function createPlan(engine: Engine, mode: string, files: Readonly<Record<string, string>> = {}) {
  const workspace = open(engine, { "main.circuit.hcl": configuration, ...files });
  const conn3x = (...args: readonly string[]) => builtProgram.run(args, { cwd: workspace.directory });
  await conn3x("compile");
  await workspace.run(["plan", "-out=tfplan", `-var=mode=${mode}`]);
  workspace.write("plan.json", (await workspace.run(["show", "-json", "tfplan"])).stdout);
  return { ...workspace, conn3x };
}

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("reports the same findings for a plan file and for its JSON form", async () => {
    const { conn3x, directory } = await createPlan(engine, "0777");
    const json = await conn3x("lint", "-plan=plan.json", "-no-exec");
    expect(json.status).toBe(1);
    expect(json.stderr).toContain("[security/world-writable]");
    expect(json.stderr).toContain('on main.circuit.hcl line 13, in circuit "web", step "open"');
    expect(json.stdout).toContain("1 error, 1 warning; 1 allowed.");
    expect(await conn3x("lint", "-plan=tfplan", `-engine=${engine.program}`)).toEqual(json);
    expect(["open.txt", "terraform.tfstate"].filter((name) => existsSync(join(directory, name)))).toEqual([]);
  });

  test("does not let forged Conn3x metadata hide the changes in a plan file", async () => {
    const { conn3x, directory } = await createPlan(engine, "0777");
    const option = `-engine=${engine.program}`;
    await conn3x("plan", option, "-var=mode=0600", "-out=harmless");
    const read = (name: string): Buffer => readFileSync(join(directory, name));
    const metadata = JSON.parse(String(readZipEntry(read("harmless"), "conn3x.json")));
    const expected = await conn3x("lint", "-plan=plan.json");
    expect(expected.status).toBe(1);
    expect(expected.stdout + expected.stderr).toContain("[security/world-writable]");
    for (const mode of ["destroy", "refresh-only"]) {
      const entry = Buffer.from(JSON.stringify({ ...metadata, mode }));
      writeFileSync(join(directory, "forged"), withZipEntry(read("tfplan"), "conn3x.json", entry)!);
      expect(await conn3x("lint", "-plan=forged", option), mode).toEqual(expected);
    }
    expect(await conn3x("apply", option, "-analyzer=security", "forged")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Plan file was modified"),
    });
  });

  test("runs custom rules with masked secrets, and applies -strict to their warnings", async () => {
    const { conn3x, directory } = await createPlan(engine, "0600", {
      "policy.mjs": `export default { rules: [{ id: "echo", description: "Echo", severity: "warning", needsPlan: true,
        *analyzeResource({ change }) { yield { message: change.actions + " " + JSON.stringify(change.after.content) }; } }] };`,
    });
    const options = ["lint", "-plan=plan.json", "-analyzer=./policy.mjs", "-allow-analyzer-overrides"];
    const { status, stdout } = await conn3x(...options, "-findings=found.sarif");
    const sarif = readFileSync(join(directory, "found.sarif"), "utf8");
    expect([status, sarif]).toEqual([0, expect.stringContaining('create \\"shared\\"')]);
    expect(stdout + sarif).not.toContain("s3cr3t");
    expect((await conn3x(...options, "-strict")).status).toBe(1);
  });

  for (const other of findEngines().filter(({ name }) => name !== engine.name))
    test(`suggests the right engine if ${other.name} cannot read the plan`, async () => {
      const { conn3x } = await createPlan(engine, "0600");
      expect(await conn3x("lint", "-plan=tfplan", `-engine=${other.program}`)).toMatchObject({
        status: 1,
        stderr: expect.stringContaining(`-engine=${engine.name}.`),
      });
    });

  test("rejects the files that it cannot check", async () => {
    const failing =
      'output "a" {\nvalue = 1\nprecondition {\ncondition = var.mode == ""\nerror_message = "No."\n}\n}\n';
    const { conn3x, run, write } = await createPlan(engine, "0600", { "main.tf": failing });
    write("state.json", (await run(["show", "-json"])).stdout);
    write("log.json", (await run(["plan", "-json", "-var=mode=0600"])).stdout);
    for (const [name, summary] of [
      ["plan.json", "Cannot check a failed plan"],
      ["state.json", "Invalid JSON plan"],
      ["log.json", "Invalid JSON plan"],
      ["tfplan", "Plan file requires its engine"],
      ["missing", "Failed to read plan file"],
    ])
      expect(await conn3x("lint", `-plan=${name}`, "-no-exec"), name).toMatchObject({
        status: 1,
        stderr: expect.stringContaining(summary!),
      });
  });
});

/** @module A fixture for steps that log in to a server with an ephemeral token. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import { applyWith, type Runner } from "../../engines/apply-with.ts";
import { findEngines } from "../../engines/engine.ts";
import { providerWorkspaces } from "../../engines/provider-workspaces.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

export const [first, second] = ["pl4nted-first", 'pl4nted "%41 second'];

export const step = (name: string, kind: string, ...settings: readonly string[]) =>
  `step "${name}" {\n${kind} {\n${settings.join("\n")}\n}\n}\n`;

/** Reserves a host with the given packages, and returns the helpers. Call it inside `describeLab`. */
export function createCredentialFixture(packages: string) {
  const lab = labHosts(1);
  const host = () => lab.hosts[0];
  const open = providerWorkspaces();
  const engine = findEngines()[0]!;
  let program: Program;
  beforeAll(async () => {
    program = await bundleProgram();
    await host().must(`DEBIAN_FRONTEND=noninteractive apt-get install -y ${packages}`);
  }, 600_000);

  /** Returns a function that applies steps with a value for the ephemeral `var.token`, and checks for leaks. */
  function setUp(runner: Runner) {
    const workspace = open(engine, {});
    const run = applyWith(program, engine, workspace, runner);
    return async (steps: string, token: string, { outside = "", args = [] as string[] } = {}) => {
      workspace.write("terraform.tfvars", `token = ${JSON.stringify(token)}\n`);
      const variable = 'variable "token" {\n sensitive = true\n ephemeral = true\n}';
      const circuit = `circuit "test" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}\n}\n`;
      const output = await run(`${variable}\n${outside}\n${circuit}`, 0, ...args);
      const state = readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8");
      expect(output + state).not.toContain("pl4nted");
      expect(output).not.toMatch(/Missing credentials|Failed to read/);
      return output;
    };
  }

  return { lab, host, setUp };
}

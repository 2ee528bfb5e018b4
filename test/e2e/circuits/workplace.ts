/**
 * @module A directory in which the built command reaches lab hosts, as it reaches a reader's by what is in `~/.ssh`.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { conn3x } from "../conn3x.ts";

export const repository = join(import.meta.dirname, "../../..");

/** A script of `test/support/lab` that prepares a host. */
export const labScript = (name: string): string =>
  readFileSync(join(repository, "test/support/lab", name), "utf8");

export type Workplace = ReturnType<typeof workplace>;

export function workplace(directory: string, lab: Lab, variables: object = {}) {
  function write(name: string, text: string): void {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  /** Expects the exit status. @returns the output */
  async function run(status: number, ...args: readonly string[]): Promise<string> {
    const outcome = await conn3x(directory, ...args);
    expect(outcome.status, outcome.output).toBe(status);
    return outcome.output;
  }
  const ssh = `private_key_file = "${lab.keyFile}"\nknown_hosts_file = "${lab.knownHostsFile}"`;
  write("login.tf", `provider "conn3x" {\nssh {\n${ssh}\n}\n}\n`);
  write("terraform.tfvars.json", JSON.stringify(variables));
  return {
    directory,
    write,
    run,
    read: (name: string) => readFileSync(join(directory, name), "utf8"),
    apply: (...args: readonly string[]) => run(0, "apply", "-auto-approve", ...args),
    expectSettled: (...args: readonly string[]) => run(0, "plan", "-detailed-exitcode", ...args),
    /** Runs the transcript of the README in a folder of the repository. */
    async follow(folder: string, ours = (text: string) => text): Promise<void> {
      const reader = { directory, ours, run: (args: readonly string[]) => run(0, ...args) };
      expect(await followPage(`../${folder}/README.md`, reader)).toBeGreaterThan(0);
    },
  };
}

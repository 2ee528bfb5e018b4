/**
 * @module A configuration directory for running the built CLI against lab hosts. Its provider block supplies the SSH
 * settings that a user would have in `~/.ssh`.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { conn3x } from "../conn3x.ts";

export const repositoryRoot = join(import.meta.dirname, "../../..");

/** Returns the contents of a host setup script in `test/support/lab`. */
export const readLabScript = (name: string): string =>
  readFileSync(join(repositoryRoot, "test/support/lab", name), "utf8");

export type LabProject = ReturnType<typeof createLabProject>;

/** @param warnings the titles of the warnings that a command may print. By default, warnings are not checked. */
export function createLabProject(
  directory: string,
  lab: Lab,
  variables: object = {},
  warnings?: readonly string[],
) {
  function write(name: string, text: string): void {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  /** Runs conn3x, asserts its exit status and returns its output. */
  async function run(status: number, ...args: readonly string[]): Promise<string> {
    const outcome = await conn3x(directory, ...args);
    expect(outcome.status, outcome.output).toBe(status);
    const titles = [...outcome.output.matchAll(/^Warning: (.*)/gm)].map(([, title]) => title!);
    const unexpected = titles.filter((title) => warnings?.includes(title) === false);
    // A soft assertion throws outside a test, even if it holds.
    if (unexpected.length > 0) expect.soft(unexpected, outcome.output).toEqual([]);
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
    destroy: (...args: readonly string[]) => run(0, "destroy", "-auto-approve", ...args),
    expectSettled: (...args: readonly string[]) => run(0, "plan", "-detailed-exitcode", ...args),
    /** Runs the commands in the README of a repository folder and compares their output with the transcript. */
    async follow(folder: string, ours = (text: string) => text): Promise<void> {
      const reader = { directory, ours, run: (args: readonly string[]) => run(0, ...args) };
      expect(await followPage(`../${folder}/README.md`, reader)).toBeGreaterThan(0);
    },
  };
}

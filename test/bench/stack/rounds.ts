/** @module Builds the stack on clean hosts with one tool, verifies it, and measures the tool's runs. */
import { copyFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { checkoutDirectory } from "../../support/lab/names.ts";
import type { Command } from "../measure.ts";
import { type Cost, measureCost } from "../peers/cost.ts";
import type { Tool } from "../peers/tool.ts";
import { findStackProblems, passwords, readServiceInvocations } from "./verify.ts";

/** The hosts of the benchmark, and the working directory that every round replaces. */
export interface Site {
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
  readonly directory: string;
}

/** The costs of one round of a Conn3x build. */
export interface Conn3xRound {
  readonly first: Cost;
  readonly noOp: Cost;
  readonly plan: Cost;
}

/** The costs of one round of the playbook. */
export interface PlaybookRound {
  readonly first: Cost;
  readonly noOp: Cost;
  readonly mitogenNoOp: Cost;
}

const inSources = (name: string): string => join(checkoutDirectory(), "test/bench/stack", name);

/** Matches the output of a Conn3x run that has changed nothing. */
export const noChanges = /^No changes\./m;

/**
 * Writes the stack's configuration to the site's directory, and returns the commands that apply and plan it.
 * @param dist the build's `dist` directory
 */
export function configureConn3x(site: Site, dist: string): Readonly<Record<"apply" | "plan", Command>> {
  const { lab, hosts, directory } = site;
  mkdirSync(directory, { recursive: true });
  copyFileSync(inSources("stack.circuit.hcl"), join(directory, "stack.circuit.hcl"));
  const variables = {
    hosts: Object.fromEntries(hosts.map(({ name, address }) => [name, address])),
    private_key_file: lab.keyFile,
    known_hosts_file: lab.knownHostsFile,
    ...passwords,
  };
  writeFiles(site, { "terraform.tfvars.json": JSON.stringify(variables) });
  const conn3x = [process.execPath, join(dist, "conn3x.cjs")] as const;
  return { apply: [...conn3x, "apply", "-auto-approve"], plan: [...conn3x, "plan", "-detailed-exitcode"] };
}

/**
 * Measures one build of Conn3x.
 * @param dist the build's `dist` directory
 * @throws Error if a run fails, if the stack is incomplete, or if a later run changes something
 */
export async function measureConn3x(site: Site, dist: string): Promise<Conn3xRound> {
  await resetSite(site);
  const { apply, plan } = configureConn3x(site, dist);
  return {
    first: await measureFirstRun(site, apply),
    noOp: await measureNoOp(site, apply, noChanges),
    plan: await measureNoOp(site, plan, noChanges),
  };
}

/**
 * Measures the playbook. Mitogen runs only the no-op, because the first apply mostly waits for the package manager.
 * @throws Error if a run fails, if the stack is incomplete, or if a later run changes something
 */
export async function measurePlaybook(site: Site, ansible: Tool, mitogen: Tool): Promise<PlaybookRound> {
  const { lab, hosts, directory } = site;
  const configure = (tool: Tool): void => {
    // The tool's own playbook is replaced, and its inventory and settings are kept.
    writeFiles(site, { ...tool.files({ ...lab, hosts }, 0), "passwords.json": JSON.stringify(passwords) });
    cpSync(inSources("playbook"), directory, { recursive: true });
  };
  const unchanged = new RegExp(`(?: changed=0 .*){${hosts.length}}`, "s");
  await resetSite(site);
  configure(ansible);
  const first = await measureFirstRun(site, ansible.command);
  const noOp = await measureNoOp(site, ansible.command, unchanged);
  configure(mitogen);
  return { first, noOp, mitogenNoOp: await measureNoOp(site, mitogen.command, unchanged) };
}

/** Empties the directory and resets the hosts. */
export async function resetSite({ hosts, directory }: Site): Promise<void> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  await Promise.all(
    hosts.map(async (host) => {
      await host.reset();
      // Both tools honour this setting. Recommended packages would only add time that neither tool can influence.
      await host.must("echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean");
    }),
  );
}

/** Writes executable files to the directory. */
export function writeFiles({ directory }: Site, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: 0o700 });
}

/** Measures a run that builds the stack, and throws an error if the stack is incomplete. */
export async function measureFirstRun(site: Site, command: Command): Promise<Cost> {
  const { cost } = await runChecked(site, command);
  const problems = (await Promise.all(site.hosts.map(findStackProblems))).flat();
  if (problems.length > 0)
    throw new Error(`The stack is incomplete after ${command.join(" ")}:\n\n${problems.join("\n\n")}`);
  return cost;
}

/** @param unchanged matches the output of a run that has changed nothing */
export async function measureNoOp(site: Site, command: Command, unchanged: RegExp): Promise<Cost> {
  const readInvocations = async () => (await Promise.all(site.hosts.map(readServiceInvocations))).join();
  const before = await readInvocations();
  const { cost, output } = await runChecked(site, command);
  if (!unchanged.test(output) || (await readInvocations()) !== before)
    throw new Error(`${command.join(" ")} reported a change or restarted a service:\n${output}`);
  return cost;
}

/** Measures a command, and throws an error if it fails. */
export async function runChecked({ lab, directory }: Site, command: Command) {
  const { status, output, cost } = await measureCost(lab, command, directory);
  if (status !== 0) throw new Error(`${command.join(" ")} exited with status ${status}:\n${output}`);
  console.error(`${command.join(" ")}: ${JSON.stringify(cost)}`);
  return { output, cost };
}

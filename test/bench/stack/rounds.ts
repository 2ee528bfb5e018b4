/** @module Builds the stack on clean hosts with one tool, verifies it, and measures the tool's runs. */
import { copyFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import type { Mirror } from "../../support/lab/mirror.ts";
import { checkoutDirectory } from "../../support/lab/names.ts";
import type { Command } from "../measure.ts";
import { type Cost, measureCost } from "../peers/cost.ts";
import type { Tool } from "../peers/tool.ts";
import { readStepTimes } from "./step-times.ts";
import { findStackProblems, passwords, readServiceInvocations } from "./verify.ts";

/** The hosts of the benchmark, and the working directory that every round replaces. */
export interface Site {
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
  readonly directory: string;
  /** The mirror that replaces the hosts' local repository, if any. */
  readonly mirror?: Mirror;
}

/** The costs of one tool's runs in one round. The runs on the finished stack are only measured on request. */
export interface ToolRound {
  readonly first: Cost;
  readonly noOp?: Cost;
  /** Only Conn3x has a plan. */
  readonly plan?: Cost;
  /** The duration of each group of Conn3x's steps in the first run, in milliseconds. */
  readonly stepTimes?: ReadonlyMap<string, number>;
}

export const inSources = (name: string): string => join(checkoutDirectory(), "test/bench/stack", name);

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
export async function measureConn3x(site: Site, dist: string, withNoOp: boolean): Promise<ToolRound> {
  await resetSite(site);
  const { apply, plan } = configureConn3x(site, dist);
  const first = await measureFirstRun(site, apply);
  const stepTimes = readStepTimes(site.directory, first.elapsed);
  if (!withNoOp) return { first, stepTimes };
  return {
    first,
    stepTimes,
    noOp: await measureNoOp(site, apply, noChanges),
    plan: await measureNoOp(site, plan, noChanges),
  };
}

/**
 * Measures the playbook with Ansible or Mitogen.
 * @throws Error if a run fails, if the stack is incomplete, or if a later run changes something
 */
export async function measurePlaybook(site: Site, tool: Tool, withNoOp: boolean): Promise<ToolRound> {
  const { lab, hosts, directory } = site;
  await resetSite(site);
  // The tool's own playbook is replaced, and its inventory and settings are kept.
  writeFiles(site, { ...tool.files({ ...lab, hosts }, 0), "passwords.json": JSON.stringify(passwords) });
  cpSync(inSources("playbook"), directory, { recursive: true });
  const first = await measureFirstRun(site, tool.command);
  if (!withNoOp) return { first };
  const unchanged = new RegExp(`(?: changed=0 .*){${hosts.length}}`, "s");
  return { first, noOp: await measureNoOp(site, tool.command, unchanged) };
}

/** Empties the directory and resets the hosts. */
export async function resetSite({ hosts, directory, mirror }: Site): Promise<void> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  await Promise.all(
    hosts.map(async (host) => {
      await host.reset();
      // All tools honour this setting. Recommended packages would only add time that no tool can influence.
      await host.must("echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean");
      // Every tool must then fetch the package lists, as on a new machine.
      if (mirror)
        await host.must(
          `${mirror.enable}; rm -rf /var/lib/apt/lists/* /var/lib/apt/periodic/*; touch -d "last week" /var/lib/apt/lists`,
        );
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

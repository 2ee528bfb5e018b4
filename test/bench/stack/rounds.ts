/** @module Builds the stack on clean hosts with one tool, verifies it, and measures the tool's runs. */
import { copyFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { checkoutDirectory } from "../../support/lab/names.ts";
import type { Command } from "../measure.ts";
import { type Cost, measureCost } from "../peers/cost.ts";
import type { Tool } from "../peers/tool.ts";
import { measureTofuFloor } from "./tofu-floor.ts";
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
  readonly tofuPlan: Cost;
  /** The CPU time of OpenTofu's `plan` and `show` during {@link tofuPlan}, in milliseconds. */
  readonly tofuTime: number;
  /** The same two commands with a provider that only repeats recorded responses. */
  readonly tofuFloor: Cost;
}

/** The costs of one round of the playbook. */
export interface PlaybookRound {
  readonly first: Cost;
  readonly noOp: Cost;
  readonly mitogenNoOp: Cost;
}

const inSources = (name: string): string => join(checkoutDirectory(), "test/bench/stack", name);

/**
 * Measures one build of Conn3x.
 * @param dist the build's `dist` directory
 * @param tofu the path or name of OpenTofu
 * @throws Error if a run fails, if the stack is incomplete, or if a later run changes something
 */
export async function measureConn3x(site: Site, dist: string, tofu: string): Promise<Conn3xRound> {
  const { lab, hosts, directory } = site;
  await resetSite(site);
  copyFileSync(inSources("stack.circuit.hcl"), join(directory, "stack.circuit.hcl"));
  const variables = {
    hosts: Object.fromEntries(hosts.map(({ name, address }) => [name, address])),
    private_key_file: lab.keyFile,
    known_hosts_file: lab.knownHostsFile,
    ...passwords,
  };
  writeFiles(site, {
    "terraform.tfvars.json": JSON.stringify(variables),
    "timed-tofu": `#!/bin/sh\nexec time -qf '%U %S' -o "$1.time" '${tofu}' "$@"\n`,
  });
  const conn3x = (...args: readonly string[]): Command => [
    process.execPath,
    join(dist, "conn3x.cjs"),
    ...args,
  ];
  const [apply, plan] = [conn3x("apply", "-auto-approve"), conn3x("plan", "-detailed-exitcode")];
  const unchanged = /^No changes\./m;
  const first = await measureFirstRun(site, apply);
  const noOp = await measureNoOp(site, apply, unchanged);
  const embeddedPlan = await measureNoOp(site, plan, unchanged);
  // This run initialises the working directory, which the measured plan must not pay for.
  await measureNoOp(site, [...apply, "-engine=./timed-tofu"], unchanged);
  const tofuPlan = await measureNoOp(site, [...plan, "-engine=./timed-tofu"], unchanged);
  const tofuTime = ["plan", "show"]
    .flatMap((command) => readFileSync(join(directory, `${command}.time`), "utf8").split(" "))
    .reduce((sum, seconds) => sum + Math.round(1000 * Number(seconds)), 0);
  const { cost: tofuFloor } = await measureTofuFloor(directory, tofu, plan, (command) =>
    runChecked(site, command),
  );
  return { first, noOp, plan: embeddedPlan, tofuPlan, tofuTime, tofuFloor };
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

async function resetSite({ hosts, directory }: Site): Promise<void> {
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

function writeFiles({ directory }: Site, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: 0o700 });
}

async function measureFirstRun(site: Site, command: Command): Promise<Cost> {
  const { cost } = await runChecked(site, command);
  const problems = (await Promise.all(site.hosts.map(findStackProblems))).flat();
  if (problems.length > 0)
    throw new Error(`The stack is incomplete after ${command.join(" ")}:\n\n${problems.join("\n\n")}`);
  return cost;
}

/** @param unchanged matches the output of a run that has changed nothing */
async function measureNoOp(site: Site, command: Command, unchanged: RegExp): Promise<Cost> {
  const readInvocations = async () => (await Promise.all(site.hosts.map(readServiceInvocations))).join();
  const before = await readInvocations();
  const { cost, output } = await runChecked(site, command);
  if (!unchanged.test(output) || (await readInvocations()) !== before)
    throw new Error(`${command.join(" ")} reported a change or restarted a service:\n${output}`);
  return cost;
}

async function runChecked({ lab, directory }: Site, command: Command) {
  const { status, output, cost } = await measureCost(lab, command, directory);
  if (status !== 0) throw new Error(`${command.join(" ")} exited with status ${status}:\n${output}`);
  console.error(`${command.join(" ")}: ${JSON.stringify(cost)}`);
  return { output, cost };
}

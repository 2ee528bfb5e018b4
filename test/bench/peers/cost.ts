/** @module Measures the resources that a command uses on the controller and the hosts, using cgroup accounting. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { allMembers, groupDirectories, makeGroup } from "../../support/lab/cgroup.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { signal } from "../../support/lab/processes.ts";
import { run } from "../../support/lab/run.ts";
import type { Command } from "../measure.ts";

/** The resources that one run used. All times are in milliseconds. */
export interface Cost {
  readonly elapsed: number;
  /** The CPU time of the command and all its child processes. */
  readonly controller: number;
  /** The combined CPU time of all hosts. */
  readonly hosts: number;
  /** The peak memory of the largest process on the controller, in megabytes. */
  readonly memory: number;
}

/**
 * Runs a command and measures its cost, which requires GNU time. Leftover processes such as SSH control masters are
 * terminated, so that every run has to log in.
 * @param directory the command's working directory and home directory
 */
export async function measureCost(lab: Lab, command: Command, directory: string) {
  const all = findAccountingGroup(groupDirectories(lab.names.cgroup));
  const own = findAccountingGroup(await makeGroup(`${lab.names.cgroup}/controller`));
  const before = { all: processorTime(all), own: processorTime(own), time: performance.now() };
  const script =
    'echo $$ >"$0/cgroup.procs" && cd && exec env time -qf %M -o memory "$@" </dev/null >output 2>&1';
  const env = { PATH: process.env.PATH!, HOME: directory, LANG: "C.UTF-8" };
  const { status } = await run(["sh", "-c", script, own, ...command], { env });
  const elapsed = Math.round(performance.now() - before.time);
  const controller = processorTime(own) - before.own;
  const hosts = Math.max(0, processorTime(all) - before.all - controller);
  for (const id of allMembers(own)) signal(id, "SIGTERM");
  const output = readFileSync(join(directory, "output"), "utf8");
  if (status === 127) throw new Error(output);
  const memory = Math.round(Number(readFileSync(join(directory, "memory"), "utf8")) / 1024);
  return { status, output, cost: { elapsed, controller, hosts, memory } satisfies Cost };
}

function findAccountingGroup(directories: readonly string[]): string {
  const found = directories.find((directory) => existsSync(join(directory, "cpu.stat")));
  if (found === undefined) throw new Error("The benchmark requires cgroup v2.");
  return found;
}

const processorTime = (group: string): number =>
  Math.round(Number(/^usage_usec (\d+)/m.exec(readFileSync(join(group, "cpu.stat"), "utf8"))![1]) / 1000);

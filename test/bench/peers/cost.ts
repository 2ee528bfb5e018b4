/**
 * @module What one run of a command costs the controller and the hosts, by the kernel's accounts of their control groups.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { allMembers, groupDirectories, makeGroup } from "../../support/lab/cgroup.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { signal } from "../../support/lab/processes.ts";
import { run } from "../../support/lab/run.ts";
import type { Command } from "../measure.ts";

/** Times are milliseconds. */
export interface Cost {
  readonly elapsed: number;
  /** Processor time of the command and of all that it started. */
  readonly controller: number;
  /** Processor time of all hosts together. */
  readonly hosts: number;
  /** Peak megabytes of the controller's largest process. */
  readonly memory: number;
}

/**
 * Ends what the command leaves running, such as ssh's masters: every run logs in. Needs GNU time.
 * @param directory the working directory and the home of the command
 */
export async function costOf(lab: Lab, command: Command, directory: string) {
  const all = accounted(groupDirectories(lab.names.cgroup));
  const own = accounted(await makeGroup(`${lab.names.cgroup}/controller`));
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

function accounted(directories: readonly string[]): string {
  const found = directories.find((directory) => existsSync(join(directory, "cpu.stat")));
  if (found === undefined) throw new Error("the benchmark needs control groups of version 2");
  return found;
}

const processorTime = (group: string): number =>
  Math.round(Number(/^usage_usec (\d+)/m.exec(readFileSync(join(group, "cpu.stat"), "utf8"))![1]) / 1000);

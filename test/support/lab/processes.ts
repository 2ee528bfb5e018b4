/**
 * @module Finds and stops the processes of lab hosts from the controller. Only processes in the lab's own control
 * groups are ever signalled.
 */
import { readFileSync } from "node:fs";
import { allMembers, groupDirectories, members } from "./cgroup.ts";
import { LabError, sleep } from "./run.ts";

interface ProcessStatus {
  readonly name: string;
  /** The process's ID in each PID namespace, starting with the controller's. */
  readonly ids: readonly number[];
}

function status(id: number): ProcessStatus | undefined {
  try {
    const text = readFileSync(`/proc/${id}/status`, "utf8");
    const field = (name: string) => new RegExp(`^${name}:\\s*(.*)$`, "m").exec(text)?.[1] ?? "";
    return { name: field("Name"), ids: field("NSpid").split(/\s+/).map(Number) };
  } catch {
    return undefined;
  }
}

function isInit(id: number): boolean {
  const ids = status(id)?.ids;
  return ids?.length === 2 && ids[1] === 1;
}

export function signal(id: number, name: NodeJS.Signals): void {
  try {
    process.kill(id, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

function listGroupProcesses(group: string): readonly number[] {
  return [...new Set(groupDirectories(group).flatMap(allMembers))];
}

/**
 * Returns the controller's PID for the init process of the host in a control group, or undefined if the host is down.
 */
export function findInitProcess(group: string): number | undefined {
  return listGroupProcesses(group).find(isInit);
}

/**
 * Checks whether the host's supervisor is running, which is the case from boot to shutdown, including reboots. The
 * supervisor runs directly in the host's control group. If it was killed, the host counts as down even if some of its
 * processes remain.
 */
export function isSupervised(group: string): boolean {
  return groupDirectories(group).flatMap(members).length > 0;
}

/** Returns the IDs of the host's processes with the given name, as shown in `/proc/ID/comm`. */
export function processesNamed(group: string, name: string): readonly number[] {
  return listGroupProcesses(group).filter((id) => {
    const found = status(id);
    return found?.name === name && found.ids.length > 1;
  });
}

/**
 * Stops the hosts in the given control groups, and ignores hosts that have already stopped. It signals the supervisors
 * first to prevent restarts. It then kills each host's init, which ends all processes in that host. Killing only
 * systemd-nspawn would leave the host running on a deleted file system.
 * @throws LabError if any process is still running after 20 s
 */
export async function killHosts(groups: readonly string[]): Promise<void> {
  const started = Date.now();
  for (const id of groups.flatMap(groupDirectories).flatMap(members)) signal(id, "SIGTERM");
  for (;;) {
    const left = groups.flatMap(listGroupProcesses);
    if (left.length === 0) return;
    const waited = Date.now() - started;
    if (waited > 20_000)
      throw new LabError(`timed out waiting for lab processes to exit: ${left.join(", ")}`);
    // systemd-nspawn normally exits soon after the host's init, followed by the supervisor.
    for (const id of waited > 3_000 ? left : left.filter(isInit)) signal(id, "SIGKILL");
    await sleep(20);
  }
}

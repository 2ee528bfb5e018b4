/**
 * @module Determines whether a process has exited, even if its process ID has been reused.
 *
 * Sources: proc(5) and pid_namespaces(7) for the files in /proc, and machine-id(5) for /etc/machine-id.
 */
import { readFile, readlink } from "node:fs/promises";
import { hostname } from "node:os";

/** The data that uniquely identifies a process. Every field except `pid` is empty if the system does not provide it. */
export interface ProcessIdentity {
  readonly pid: number;
  /** The host name of the machine or container. It identifies the machine on systems that do not provide a boot ID. */
  readonly machine: string;
  /** The content of `/etc/machine-id`, which persists across reboots. */
  readonly machineId: string;
  /** The kernel's boot ID, which changes at each reboot. Containers share it with their host. */
  readonly boot: string;
  /** The PID namespace in which `pid` is valid. */
  readonly namespace: string;
  /** The start time of the process, in clock ticks since boot. */
  readonly started: string;
}

export async function readProcessIdentity(pid: number): Promise<ProcessIdentity> {
  const text = (path: string): Promise<string> =>
    readFile(path, "utf8").then(
      (content) => content.trim(),
      () => "",
    );
  return {
    pid,
    machine: hostname(),
    machineId: await text("/etc/machine-id"),
    boot: await text("/proc/sys/kernel/random/boot_id"),
    namespace: await readlink("/proc/self/ns/pid").catch(() => ""),
    started: parseStartTime(await text(`/proc/${pid}/stat`)),
  };
}

/**
 * Checks whether a process has definitely exited. Returns false if this cannot be determined, because the process ran
 * on another machine or in another container.
 */
export async function hasProcessExited(identity: ProcessIdentity): Promise<boolean> {
  const local = await readProcessIdentity(identity.pid);
  if (identity.boot === "" && local.boot !== "") return false;
  if (identity.boot !== local.boot)
    return identity.machineId !== "" && identity.machineId === local.machineId;
  if (identity.namespace !== local.namespace) return false;
  // Without a boot ID, only the host name shows whether the process ID belongs to this machine.
  if (local.boot === "" && identity.machine !== local.machine) return false;
  if (!exists(identity.pid)) return true;
  return identity.started !== "" && local.started !== "" && identity.started !== local.started;
}

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

/**
 * Extracts the start time (field 22) from /proc/PID/stat. The command in field 2 may contain spaces and parentheses.
 */
function parseStartTime(stat: string): string {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields[19] ?? "";
}

/**
 * @module The interface through which tests reach a lab host, inspect it independently of Conn3x, and inject faults.
 */
import { readFile } from "node:fs/promises";
import {
  dropDisk,
  type HostRecord,
  hostCgroupPath,
  makeDisk,
  ready,
  rootDirectory,
  startMachine,
  stopMachine,
} from "./machine.ts";
import type { LabNames } from "./names.ts";
import { cutLink, delayLink, mendLink } from "./network.ts";
import { findInitProcess, isSupervised, processesNamed, signal } from "./processes.ts";
import { hostProfiles, type ProfileName } from "./profiles.ts";
import { LabError, type RunResult, run, until } from "./run.ts";

export interface LabHost {
  readonly name: string;
  readonly address: string;
  readonly port: 22;
  readonly profile: ProfileName;
  /** The public host key, in the form `ssh-ed25519 AAAA…`. */
  readonly hostKey: string;
  /**
   * The path of the host's file system on the controller. It excludes the host's own mounts, such as `/run` and `/tmp`.
   */
  readonly rootDirectory: string;
  /**
   * Runs a command with `/bin/sh -c` as root inside the host. It uses nsenter instead of the network, sshd or Conn3x,
   * so it can verify Conn3x's changes independently. It uses Debian's default programs even if the host's profile
   * replaces them.
   * @param input the command's standard input
   * @throws LabError if the host is down. A non-zero exit status is returned, not thrown.
   */
  exec(command: string, input?: string | Buffer): Promise<RunResult>;
  /**
   * Runs a command like {@link exec} and returns its standard output. Throws a LabError if the exit status is not 0.
   */
  must(command: string, input?: string | Buffer): Promise<string>;
  /** Reads `/proc/sys/kernel/random/boot_id`, which changes at every boot. Throws a LabError if the host is down. */
  bootId(): Promise<string>;
  /** Returns the path of the host's network namespace, for `nsenter --net`. Throws a LabError if the host is down. */
  networkNamespace(): string;
  isRunning(): boolean;
  /** Boots a stopped host and waits until it accepts logins. */
  start(): Promise<void>;
  /** Stops the host abruptly, like a power failure, and keeps its disk. Open connections hang until they time out. */
  stop(): Promise<void>;
  /** Reboots the host with `systemctl reboot` and waits until it accepts logins again. */
  reboot(): Promise<void>;
  /** Discards all disk changes, clears all injected faults and boots the host. Its address and keys stay the same. */
  reset(): Promise<void>;
  /** Waits until the host accepts logins, for example after Conn3x has rebooted it. */
  ready(): Promise<void>;
  /** Suspends sshd and all its sessions. TCP connections still succeed, but the server never responds. */
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  /**
   * Silently drops all packets to and from the host, without closing connections. A reboot or {@link mend} restores the
   * network.
   */
  cut(): Promise<void>;
  /**
   * Adds latency to each round trip, until a reboot or {@link mend}.
   * @throws LabError if the kernel does not support netem. `delayingRelay` works with any kernel.
   */
  delay(milliseconds: number): Promise<void>;
  /** Undoes {@link cut} and {@link delay}. */
  mend(): Promise<void>;
}

/** Returns the command that starts a shell for {@link LabHost.exec}, bypassing the programs that a profile installs. */
function shellCommand(profile: ProfileName): readonly string[] {
  const [path, shell] =
    hostProfiles[profile].setUp === undefined
      ? ["/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "/bin/sh"]
      : ["/usr/local/sbin:/usr/sbin:/usr/bin:/usr/local/bin", "/bin/dash"];
  return ["/usr/bin/env", "-i", `PATH=${path}`, "HOME=/root", "LANG=C.UTF-8", shell];
}

/** The operations that both a container and the virtual machine support. */
export interface TestHost
  extends Pick<LabHost, "name" | "address" | "hostKey" | "exec" | "must" | "bootId" | "reboot"> {
  readonly port: number;
  /** The `connect_timeout` in seconds, for a host on which a login can take longer than the default allows. */
  readonly connectTimeout?: number;
}

/** The hosts of a test file and their login key. Fixtures that accept it also work on the virtual machine. */
export interface TestHosts {
  readonly lab: { readonly keyFile: string };
  readonly hosts: readonly TestHost[];
}

export function labHost(names: LabNames, record: HostRecord): LabHost {
  const machine = { names, record };
  const group = hostCgroupPath(machine);

  const init = (): number => {
    const found = findInitProcess(group);
    if (found === undefined) throw new LabError(`host ${record.name} is down`);
    return found;
  };
  const exec = async (command: string, input?: string | Buffer): Promise<RunResult> =>
    run(
      [
        "nsenter",
        `--target=${init()}`,
        ...["--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup"],
        ...[...shellCommand(record.profile), "-c", command],
      ],
      input === undefined ? {} : { input },
    );
  const must = async (command: string, input?: string | Buffer): Promise<string> => {
    const result = await exec(command, input);
    if (result.status === 0) return result.stdout;
    throw new LabError(
      `on ${record.name}, ${command} exited with ${result.status}: ${result.stderr || result.stdout}`,
    );
  };
  const bootId = async (): Promise<string> =>
    (await readFile(`/proc/${init()}/root/proc/sys/kernel/random/boot_id`, "utf8")).trim();
  const start = async (): Promise<void> => {
    await startMachine(machine);
    await ready(machine);
  };
  const stop = (): Promise<void> => stopMachine(machine);
  const mend = (): Promise<void> => mendLink(names, record.index, record.address);

  return {
    name: record.name,
    address: record.address,
    port: 22,
    profile: record.profile,
    hostKey: record.hostKey,
    rootDirectory: rootDirectory(machine),
    exec,
    must,
    bootId,
    networkNamespace: () => `/proc/${init()}/ns/net`,
    isRunning: () => isSupervised(group),
    start,
    stop,
    reboot: async () => {
      const before = await bootId();
      await must("systemctl reboot");
      await until(`host ${record.name} has rebooted`, 60, async () => {
        const now = await bootId().catch(() => before);
        return now !== before;
      });
      await ready(machine);
    },
    reset: async () => {
      await stop();
      await dropDisk(machine);
      await makeDisk(machine);
      await start();
      await mend();
    },
    ready: () => ready(machine),
    freeze: async () => {
      // The listener may fork a new child just before it stops, so the scan is repeated.
      for (let round = 0; round < 3; round++) {
        for (const id of processesNamed(group, "sshd")) signal(id, "SIGSTOP");
      }
    },
    thaw: async () => {
      for (const id of processesNamed(group, "sshd")) signal(id, "SIGCONT");
    },
    cut: async () =>
      cutLink(names, record.index, record.address, (await must("cat /sys/class/net/host0/address")).trim()),
    delay: (milliseconds) => delayLink(names, record.index, milliseconds),
    mend,
  };
}

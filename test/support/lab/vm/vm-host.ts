/** @module The interface through which tests reach the virtual machine and inspect it independently of Conn3x. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TestHost } from "../host.ts";
import { LabError, run, sleep, until } from "../run.ts";
import { vmName } from "./disk.ts";
import type { VmRecord } from "./qemu.ts";

/** A Debian 13 host with its own kernel. `exec` and `must` log in as root with OpenSSH. */
export interface VmHost extends TestHost {
  /** The path of the private key that `deploy`, `plain` and `root` accept. */
  readonly keyFile: string;
  /** Returns the arguments with which `ssh` logs in as a user. */
  sshArguments(user: string): readonly string[];
  /** Waits until the host accepts a login and systemd has finished the boot. */
  ready(): Promise<void>;
  /** Closes the connection that `exec` shares between commands, so that the next command needs a new login. */
  disconnect(): Promise<void>;
}

/** The time that a boot may take. It takes about a minute under emulation on an idle machine. */
const bootSeconds = 900;

/** Returns the host of a running machine. */
export function vmHost({ directory, disk, port }: VmRecord): VmHost {
  const keyFile = join(disk, "key");
  const hostKey = readFileSync(join(disk, "host_key.pub"), "utf8").split(" ").slice(0, 2).join(" ");
  const sshArguments = (user: string): readonly string[] => [
    ...["-F", "/dev/null", "-i", keyFile, "-p", String(port)],
    ...[
      `KnownHostsCommand=/bin/echo ${vmName} ${hostKey}`,
      `HostKeyAlias=${vmName}`,
      "UserKnownHostsFile=/dev/null",
      "IdentityAgent=none",
      "BatchMode=yes",
      "LogLevel=ERROR",
      // The default key exchange is much slower under emulation.
      "KexAlgorithms=curve25519-sha256",
      "ConnectTimeout=30",
      "ServerAliveInterval=30",
    ].flatMap((option) => ["-o", option]),
    `${user}@127.0.0.1`,
  ];
  const shared = ["-S", join(directory, "ssh"), "-o", "ControlMaster=auto", "-o", "ControlPersist=600"];
  const exec: VmHost["exec"] = (command, input) =>
    run(["ssh", ...shared, ...sshArguments("root"), command], input === undefined ? {} : { input });
  const must: VmHost["must"] = async (command, input) => {
    const { status, stdout, stderr } = await exec(command, input);
    if (status === 0) return stdout;
    throw new LabError(`on ${vmName}, ${command} exited with ${status}: ${stderr || stdout}`);
  };
  const disconnect = async (): Promise<void> => {
    await run(["ssh", ...shared, "-O", "exit", ...sshArguments("root")]);
  };
  const bootId = async (): Promise<string> => (await must("cat /proc/sys/kernel/random/boot_id")).trim();
  const waitForBoot = async (previousBoot?: string): Promise<void> => {
    const description = `${vmName} accepts logins (see ${join(directory, "console.log")})`;
    await until(description, bootSeconds, async () => {
      await disconnect();
      if ((await bootId().catch(() => previousBoot)) !== previousBoot) return true;
      await sleep(1000);
      return false;
    });
    // The exit status is not 0 if a unit has failed, which is for the tests to judge.
    await exec("systemctl is-system-running --wait");
  };
  return {
    name: vmName,
    address: "127.0.0.1",
    port,
    // A login under software emulation takes more than ten seconds if the machine that runs QEMU is busy.
    connectTimeout: 120,
    hostKey,
    keyFile,
    sshArguments,
    exec,
    must,
    bootId,
    disconnect,
    ready: () => waitForBoot(),
    reboot: async () => {
      const before = await bootId();
      // The connection can close before the exit status arrives.
      await exec("systemctl reboot");
      await waitForBoot(before);
    },
  };
}

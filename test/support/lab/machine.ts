/**
 * @module Manages the container of one lab host. It creates the disk as an overlay on the base image, starts the
 * container under a supervisor that handles reboots, and stops it.
 */

import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { chmod, chown, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { dirname, join } from "node:path";
import { groupDirectories, makeGroup, removeGroup } from "./cgroup.ts";
import { type LabNames, machineName, vethName } from "./names.ts";
import { findInitProcess, isSupervised, killHosts } from "./processes.ts";
import { hostProfiles, type ProfileName } from "./profiles.ts";
import { LabError, must, run, until } from "./run.ts";

/** The stored description of a host, in the lab's `hosts/NAME/host.json`. */
export interface HostRecord {
  readonly name: string;
  /** The host's number from 1 to 240, which determines its machine name and address. */
  readonly index: number;
  readonly address: string;
  /** The public host key, in the form `ssh-ed25519 AAAA…`. */
  readonly hostKey: string;
  /** The directory of the base image, which is the lower layer of the host's overlay. */
  readonly base: string;
  readonly profile: ProfileName;
}

export interface Machine {
  readonly names: LabNames;
  readonly record: HostRecord;
}

/** Returns the directory that contains all files of a host. */
export function hostDirectory(names: LabNames, name: string): string {
  return join(names.directory, "hosts", name);
}

export function rootDirectory({ names, record }: Machine): string {
  return join(hostDirectory(names, record.name), "root");
}

/** Returns the path of the host's control group. */
export function hostCgroupPath({ names, record }: Machine): string {
  return `${names.cgroup}/${record.name}`;
}

function consoleLog({ names, record }: Machine): string {
  return join(hostDirectory(names, record.name), "console.log");
}

/** Mounts a new overlay, writes the host's identity, network settings and keys to it, and applies its profile. */
export async function makeDisk(machine: Machine): Promise<void> {
  const { names, record } = machine;
  const directory = hostDirectory(names, record.name);
  const [upper, work, root] = [join(directory, "upper"), join(directory, "work"), rootDirectory(machine)];
  for (const path of [upper, work, root]) await mkdir(path, { recursive: true });
  const options = `lowerdir=${record.base},upperdir=${upper},workdir=${work}`;
  await must(["mount", "-t", "overlay", `conn3x-lab-${record.name}`, "-o", options, root]);

  const put = async (path: string, content: string, mode = 0o644, owner = 0): Promise<void> => {
    const target = join(root, path);
    // The only directories that the base image lacks are the .ssh directories.
    const made = await mkdir(dirname(target), { recursive: true, mode: 0o700 });
    if (made !== undefined) await chown(made, owner, owner);
    await writeFile(target, content);
    await chmod(target, mode);
    await chown(target, owner, owner);
  };
  const authorized = await readFile(join(names.directory, "key.pub"), "utf8");
  const machineId = hash("sha256", `${names.id} ${record.name}`).slice(0, 32);
  // Without a machine ID, systemd would treat this as the first boot and enable services according to its presets.
  await put("etc/machine-id", `${machineId}\n`, 0o444);
  await put("etc/hostname", `${record.name}\n`);
  await put("etc/hosts", `127.0.0.1 localhost\n${record.address} ${record.name}\n`);
  await put(
    "etc/systemd/network/10-host0.network",
    `[Match]\nName=host0\n\n[Network]\nAddress=${record.address}/24\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n`,
  );
  await put("etc/ssh/ssh_host_ed25519_key", await readFile(join(directory, "host_key"), "utf8"), 0o600);
  await put("etc/ssh/ssh_host_ed25519_key.pub", `${record.hostKey}\n`);
  await put("root/.ssh/authorized_keys", authorized, 0o600);
  await put("home/deploy/.ssh/authorized_keys", authorized, 0o600, 1000);
  await put("home/plain/.ssh/authorized_keys", authorized, 0o600, 1001);

  const { setUp } = hostProfiles[record.profile];
  if (setUp === undefined) return;
  await must(["chroot", root, "env", "-i", "PATH=/usr/sbin:/usr/bin", "/bin/dash", "-ec", setUp]);
}

/** Unmounts and deletes the disk of a stopped host. */
export async function dropDisk(machine: Machine): Promise<void> {
  const root = rootDirectory(machine);
  const mounted = async () => (await run(["mountpoint", "-q", root])).status === 0;
  await until(`${root} is unmounted`, 10, async () => {
    if (await mounted()) await run(["umount", root]);
    return !(await mounted());
  });
  const directory = hostDirectory(machine.names, machine.record.name);
  for (const part of ["upper", "work"]) await rm(join(directory, part), { recursive: true, force: true });
}

/**
 * The supervisor script of a host. It joins the host's control groups and restarts systemd-nspawn whenever it exits
 * with 133, which indicates a reboot. After SIGTERM, it no longer restarts the host. The arguments are the veth name,
 * the space-separated groups, and the systemd-nspawn command.
 */
const supervisor = `
veth=$1 groups=$2 stopping=
shift 2
trap 'stopping=yes' TERM
for group in $groups; do echo $$ >"$group/cgroup.procs" || exit 1; done
while :; do
  ip link delete "$veth" 2>/dev/null
  for group in $groups; do find "$group/payload" -depth -type d -exec rmdir {} + 2>/dev/null; done
  "$@"
  status=$?
  if [ $status != 133 ] || [ "$stopping" ]; then exit $status; fi
done
`;

/** Starts booting a stopped host. Call {@link ready} to wait until it accepts logins. */
export async function startMachine(machine: Machine): Promise<void> {
  const { names, record } = machine;
  await killHosts([hostCgroupPath(machine)]);
  const groups = await makeGroup(hostCgroupPath(machine));
  const log = openSync(consoleLog(machine), "w", 0o600);
  const child = spawn(
    "/bin/sh",
    [
      "-c",
      supervisor,
      "conn3x-lab",
      vethName(names, record.index),
      groups.join(" "),
      "systemd-nspawn",
      "--quiet",
      "--boot",
      `--directory=${rootDirectory(machine)}`,
      `--machine=${machineName(names, record.index)}`,
      `--network-bridge=${names.bridge}`,
      "--register=no",
      "--keep-unit",
      "--resolv-conf=off",
      "--timezone=off",
      "--link-journal=no",
    ],
    { cwd: "/", detached: true, stdio: ["ignore", log, log], env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin" } },
  );
  closeSync(log);
  child.unref();
  await until(`the supervisor of ${record.name} has started`, 10, () => {
    if (child.exitCode !== null) throw failedToStart(machine);
    return isSupervised(hostCgroupPath(machine));
  });
}

function failedToStart(machine: Machine): LabError {
  const lastLines = readFileSync(consoleLog(machine), "utf8").trim().split("\n").slice(-12).join("\n");
  return new LabError(`host ${machine.record.name} failed to start: ${lastLines || "no console output"}`);
}

/** Stops a host without a clean shutdown, like a power failure. The disk is kept. */
export async function stopMachine(machine: Machine): Promise<void> {
  await killHosts([hostCgroupPath(machine)]);
  await run(["ip", "link", "delete", vethName(machine.names, machine.record.index)]);
  for (const directory of groupDirectories(hostCgroupPath(machine))) await removeGroup(directory);
}

/**
 * Waits until the host accepts logins: sshd sends its banner, and systemd permits non-root users (pam_nologin(8)).
 * @throws LabError if the host stops or is not ready within a minute
 */
export async function ready(machine: Machine): Promise<void> {
  const { name, address } = machine.record;
  await until(`host ${name} accepts logins`, 60, async () => {
    if (!isSupervised(hostCgroupPath(machine))) throw failedToStart(machine);
    const init = findInitProcess(hostCgroupPath(machine));
    if (init === undefined || !(await sendsSshBanner(address))) return false;
    return !existsSync(`/proc/${init}/root/run/nologin`);
  });
}

function sendsSshBanner(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port: 22 });
    const settle = (answer: boolean) => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(1_000, () => settle(false));
    socket.on("error", () => settle(false));
    socket.on("close", () => settle(false));
    socket.on("data", (data) => settle(data.toString().startsWith("SSH-")));
  });
}

/**
 * @module Creates and removes labs. A lab is a set of Debian containers with systemd, sshd and sudo on a private
 * bridge.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { knownHostsLines, sshConfig } from "../../e2e/ssh/files.ts";
import { ensureBase } from "./base.ts";
import { groupDirectories, removeGroup } from "./cgroup.ts";
import { type LabHost, labHost } from "./host.ts";
import { withLock } from "./lock.ts";
import { type HostRecord, hostCgroupPath, hostDirectory, makeDisk, ready, startMachine } from "./machine.ts";
import { unmountAll } from "./mounts.ts";
import { checkoutDirectory, type LabNames, labNames } from "./names.ts";
import { hostAddress, listLinks, makeBridge, removeLinks } from "./network.ts";
import { isSupervised, killHosts } from "./processes.ts";
import { defaultProfile, hostProfiles, type ProfileName } from "./profiles.ts";
import { LabError, must } from "./run.ts";

export interface LabOptions {
  /** The checkout that the lab belongs to. Defaults to the checkout that contains the working directory. */
  readonly checkout?: string;
  /** A name that distinguishes several labs in one checkout. Defaults to `$CONN3X_LAB_NAME`. */
  readonly name?: string;
  /** Whether to install Python on the hosts, which the other benchmarked tools require. */
  readonly peers?: boolean;
  /** Receives progress messages for slow operations. */
  readonly log?: (line: string) => void;
}

/** A running lab. Its methods are safe to call from several processes concurrently. */
export interface Lab {
  readonly names: LabNames;
  /** The lab's state directory. It contains the key, the SSH client files and a subdirectory for each host. */
  readonly directory: string;
  /** Path of the private key (ed25519, no passphrase) that `deploy`, `plain` and `root` of every host accept. */
  readonly keyFile: string;
  /** Path of a known_hosts file with every host, by address and by name. */
  readonly knownHostsFile: string;
  /** The path of a configuration file for `ssh -F` that defines each host by name and logs in as `deploy`. */
  readonly sshConfigFile: string;
  /** The first three octets of the lab's /24 subnet, `10.x.y`. The controller's address ends in `.1`. */
  readonly prefix: string;
  /**
   * Creates or boots the named hosts as needed, and waits until they accept logins. Running hosts are not restarted.
   * @param profile the profile of the hosts. Its base image is built first if it is not cached.
   * @returns the hosts in the requested order
   * @throws LabError if a profile is given, and one of the hosts already exists with another profile
   */
  up(names: readonly string[], profile?: ProfileName): Promise<readonly LabHost[]>;
  /** Returns all running and stopped hosts, ordered by address. */
  hosts(): readonly LabHost[];
  /** Returns the host with the given name. Throws a LabError if it does not exist. */
  host(name: string): LabHost;
  /** Stops all hosts and removes the lab from the machine. The base image is kept. */
  down(): Promise<void>;
}

interface LabRecord {
  readonly names: LabNames;
  readonly prefix: string;
  /** The base image of the default profile. */
  readonly base: string;
}

/** The properties of a host that its profile determines. */
type HostImage = Pick<HostRecord, "base" | "profile">;

/** The names of the lab that {@link openLab} would open. */
export function resolveLabNames(options: Pick<LabOptions, "checkout" | "name">): LabNames {
  const checkout = options.checkout ?? checkoutDirectory();
  return labNames(checkout, options.name ?? process.env.CONN3X_LAB_NAME ?? "");
}

/**
 * Opens the existing lab, or creates an empty one. Any remains of a lab that was interrupted by a reboot or crash are
 * removed before a new one is created.
 * @throws LabError if building the base image or setting up the lab fails
 */
export async function openLab(options: LabOptions = {}): Promise<Lab> {
  const names = resolveLabNames(options);
  const base = await ensureBase(options);
  return withLock(names.lock, async () => {
    // The bridge of a killed test run has disappeared with the run's network namespace.
    const standing = (await listLinks()).includes(names.bridge) ? readLab(names.directory) : undefined;
    const record = standing ?? (await makeLab(names, base));
    return lab({ ...record, base }, options.log);
  });
}

/** Returns the existing lab in a directory. Throws a LabError if the directory contains no lab. */
export function attachLab(directory: string): Lab {
  const record = readLab(directory);
  if (!record) throw new LabError(`no lab in ${directory}`);
  return lab(record);
}

function readLab(directory: string): LabRecord | undefined {
  const file = join(directory, "lab.json");
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as LabRecord) : undefined;
}

async function makeLab(names: LabNames, base: string): Promise<LabRecord> {
  await removeLabResources(names);
  await mkdir(names.directory, { recursive: true, mode: 0o700 });
  // The lab needs its own tmpfs, because an overlay's upper layer cannot be on another overlay, as it would be inside a
  // container. The tmpfs also makes writes fast.
  await must(["mount", "-t", "tmpfs", "-o", "mode=0700,size=75%", "conn3x-lab", names.directory]);
  await mkdir(join(names.directory, "hosts"));
  await makeKey(join(names.directory, "key"), "conn3x-lab");
  await raiseLimits();
  const record: LabRecord = { names, prefix: await makeBridge(names), base };
  await writeAtomically(join(names.directory, "lab.json"), JSON.stringify(record, null, 2));
  return record;
}

async function makeKey(path: string, comment: string): Promise<string> {
  await must(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", path]);
  return readFileSync(`${path}.pub`, "utf8").trim();
}

/** Raises the kernel's inotify limits, whose defaults are too low for more than about 15 systemd instances. */
async function raiseLimits(): Promise<void> {
  const wanted = { max_user_instances: 65_536, max_user_watches: 1_048_576 };
  for (const [name, least] of Object.entries(wanted)) {
    const file = `/proc/sys/fs/inotify/${name}`;
    if (Number(readFileSync(file, "utf8")) < least) await writeFile(file, String(least));
  }
}

async function writeAtomically(path: string, content: string): Promise<void> {
  await writeFile(`${path}.new`, content, { mode: 0o600 });
  await rename(`${path}.new`, path);
}

/** Removes all processes, control groups, mounts and network links of a lab, regardless of their state. */
async function removeLabResources(names: LabNames): Promise<void> {
  const hosts = groupDirectories(names.cgroup).flatMap((directory) =>
    existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : [],
  );
  const groups = new Set(
    hosts.filter((entry) => entry.isDirectory()).map(({ name }) => `${names.cgroup}/${name}`),
  );
  await killHosts([...groups]);
  for (const directory of groupDirectories(names.cgroup)) await removeGroup(directory);
  await unmountAll(names.directory);
  await rm(names.directory, { recursive: true, force: true });
  await removeLinks(names);
}

function hostRecords(names: LabNames): readonly HostRecord[] {
  const directory = join(names.directory, "hosts");
  if (!existsSync(directory)) return [];
  const files = readdirSync(directory).map((name) => join(directory, name, "host.json"));
  const records = files
    .filter(existsSync)
    .map((file) => JSON.parse(readFileSync(file, "utf8")) as HostRecord);
  return records.sort((left, right) => left.index - right.index);
}

/** Creates the record, host key and disk of a new host without starting it. */
async function makeHost(lab: LabRecord, name: string, index: number, image: HostImage): Promise<HostRecord> {
  const directory = hostDirectory(lab.names, name);
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  const publicKey = await makeKey(join(directory, "host_key"), "");
  const record: HostRecord = {
    name,
    index,
    address: hostAddress(lab.prefix, index),
    hostKey: publicKey.split(" ").slice(0, 2).join(" "),
    ...image,
  };
  await makeDisk({ names: lab.names, record });
  await writeAtomically(join(directory, "host.json"), JSON.stringify(record, null, 2));
  return record;
}

async function bringUp(
  lab: LabRecord,
  wanted: readonly string[],
  image: HostImage,
): Promise<readonly HostRecord[]> {
  const { names } = lab;
  const known = new Map(hostRecords(names).map((record) => [record.name, record]));
  const used = new Set([...known.values()].map(({ index }) => index));
  const free = Array.from({ length: 240 }, (_, position) => position + 1).filter((index) => !used.has(index));
  const missing = [...new Set(wanted)].filter((name) => !known.has(name));
  const made = await Promise.all(
    missing.map((name, position) => {
      const index = free[position];
      if (!/^[a-z][a-z0-9-]{0,30}$/.test(name))
        throw new LabError(
          `invalid host name ${JSON.stringify(name)}: use up to 31 lowercase letters, digits and hyphens, starting with a letter`,
        );
      if (index === undefined) throw new LabError("a lab has at most 240 hosts");
      return makeHost(lab, name, index, image);
    }),
  );
  for (const record of made) known.set(record.name, record);
  const all = [...known.values()];
  await writeAtomically(join(names.directory, "known_hosts"), knownHostsLines(all));
  await writeAtomically(join(names.directory, "ssh_config"), sshConfig(names.directory, all));

  const records = wanted.map((name) => known.get(name)!);
  const down = [...new Set(records)].filter((record) => !isSupervised(hostCgroupPath({ names, record })));
  await Promise.all(down.map((record) => startMachine({ names, record })));
  return records;
}

function lab(record: LabRecord, log?: LabOptions["log"]): Lab {
  const { names, prefix } = record;
  const hosts = () => hostRecords(names).map((host) => labHost(names, host));
  return {
    names,
    directory: names.directory,
    keyFile: join(names.directory, "key"),
    knownHostsFile: join(names.directory, "known_hosts"),
    sshConfigFile: join(names.directory, "ssh_config"),
    prefix,
    up: async (wanted, requested) => {
      const profile = requested ?? defaultProfile;
      const other = hostRecords(names).find((host) => wanted.includes(host.name) && host.profile !== profile);
      if (requested !== undefined && other !== undefined)
        throw new LabError(
          `host ${other.name} already has the profile ${other.profile}. Use another host name.`,
        );
      const base =
        profile === defaultProfile
          ? record.base
          : await ensureBase({ suite: hostProfiles[profile].suite, ...(log && { log }) });
      const records = await withLock(names.lock, () => bringUp(record, wanted, { base, profile }));
      await Promise.all(records.map((host) => ready({ names, record: host })));
      return records.map((host) => labHost(names, host));
    },
    hosts,
    host: (name) => {
      const found = hosts().find((host) => host.name === name);
      if (!found) throw new LabError(`the lab has no host ${name}`);
      return found;
    },
    down: () => withLock(names.lock, () => removeLabResources(names)),
  };
}

/** Removes a lab in any state, even if {@link openLab} cannot open it. */
export function removeLab(names: LabNames): Promise<void> {
  return withLock(names.lock, () => removeLabResources(names));
}

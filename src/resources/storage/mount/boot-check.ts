/**
 * @module Detects entries of fstab that cannot be mounted at the next boot.
 *
 * systemd starts emergency mode, without sshd, if a local file system fails to mount and its entry has neither `nofail` nor
 * `noauto`: systemd.mount(5), systemd.special(7) "local-fs.target".
 */
import {
  type Diagnostic,
  errorAt,
  type FstabEntry,
  isRequiredAtBoot,
  markPersistent,
  type Operation,
  overlayLayers,
  script,
  slowScript,
  splitWords,
} from "../../framework/index.ts";
import type { MountFacts } from "./facts.ts";
import type { LiveMount } from "./fstab.ts";
import { isBind } from "./options.ts";
import { mountScript } from "./scripts.ts";

/** Types that the kernel lists only once their module is loaded, or never. */
export const commonTypes = splitWords(
  "auto none bind ext2 ext3 ext4 xfs zfs jfs efs btrfs f2fs vfat exfat ntfs ntfs3 nfs nfs4 cifs smb3 ceph udf",
);

/** Each pattern matches the names that fstab, blkid and the kernel have for one format. */
const typeAliases = [
  /ntfs/,
  /^(?:vfat|msdos)$/,
  /^(?:nfs4?|efs)$/,
  /^(?:cifs|smb3)$/,
  /^(?:udf|iso9660)$/,
  /^zfs/,
];

export const canMount = (type: string, actual: string): boolean =>
  type === "auto" ||
  type === actual ||
  (type === "ext4" && /^ext[23]$/.test(actual)) ||
  typeAliases.some((names) => names.test(type) && names.test(actual));

/** Returns the type that the source has, if the entry's type cannot mount it. */
function findConflictingType({ type, options }: FstabEntry, facts: MountFacts): string | undefined {
  const { device, live } = facts;
  const isFuse = live?.type.startsWith("fuse") === true;
  const actual = device?.state === "used" ? device.type : isFuse ? undefined : live?.type;
  if (actual === undefined || isBind(options)) return undefined;
  // A helper such as mount.fuse2fs or mount.crypt decides by itself which formats it accepts.
  if (facts.hasMountHelper && !commonTypes.includes(type)) return undefined;
  return type.split(",").some((one) => one === live?.type || canMount(one, actual)) ? undefined : actual;
}

/** The facts describe the configured source and type, which differ from the entry's if those are externally managed. */
const isDescribedBy = ({ source, type }: FstabEntry, facts: MountFacts): boolean =>
  source === facts.source && type === facts.type;

const namesDevice = (source: string): boolean => /^(?:\/dev\/|[A-Z]+=)/.test(source);

/** Returns an error if the entry's source does not exist, or has another type of file system. */
export function findEntryError(entry: FstabEntry, facts: MountFacts): Diagnostic | undefined {
  if (!isDescribedBy(entry, facts)) return undefined;
  const { source, type } = entry;
  const { live } = facts;
  const isRequired = isRequiredAtBoot(entry);
  const consequence = isRequired ? " With this entry in /etc/fstab, the next boot would fail." : "";
  // The source of a mounted file system without a device may be any name, but systemd waits for one that names a device.
  if (facts.sourceMissing && (live === undefined || [source, live.source].some(namesDevice))) {
    const advice = isRequired
      ? ' If the source is optional, set mounted = false and add the option "nofail".'
      : "";
    const detail = `${source} does not exist on the host.${consequence} Run \`lsblk -fp\` on the host to list its devices with their labels and UUIDs.${advice}`;
    return errorAt("source", "mount-source-not-found", "Mount source not found", detail);
  }
  const actual = findConflictingType(entry, facts);
  if (actual === undefined) return undefined;
  const detail = `${source} contains ${actual}, but the configured type is ${type}.${consequence} Correct "type" or "source". A mount step never formats its source.`;
  const error = errorAt("type", "filesystem-type-mismatch", "File system type does not match", detail);
  // An earlier step cannot format a device that is mounted.
  return live === undefined ? error : markPersistent(error);
}

/** Returns why an entry that is in fstab already cannot be mounted at the next boot; undefined if no reason is known. */
export function findBootError(entry: FstabEntry, facts: MountFacts): string | undefined {
  const isRequired = isRequiredAtBoot(entry);
  if (!isDescribedBy(entry, facts) || (!isRequired && facts.live === undefined)) return undefined;
  const error = findEntryError(entry, facts);
  // These strings are a stored format: they are the values of `boot_error` in states.
  if (error?.code === "mount-source-not-found") return "No such source";
  if (error !== undefined) return "File system type does not match";
  if (facts.live !== undefined) return undefined;
  if (facts.device?.state === "blank") return "Source has no file system";
  return facts.mountPointMissing ? "Mount point does not exist" : undefined;
}

const advice =
  '/etc/fstab was not changed. Correct "source", "type" or "options", or add the option "nofail" if the host can boot without this mount.';

/**
 * Returns an operation that mounts the entry in a private mount namespace, read-only if possible. The kernel then validates the
 * source, type and options without changing the host's mounts. A missing mount point is created and stays.
 *
 * @param live the mount of the entry's device, if it stays mounted. A remount is no proof, because it ignores `subvol=` and others
 */
export function testMount(entry: FstabEntry, live?: LiveMount): Operation {
  const tested = live === undefined ? entry : asSecondMount(entry, live);
  const attempt = (options: readonly string[]) => {
    // The namespace ends with its last process, and the daemon of a FUSE file system only exits when that is unmounted.
    const { text } = script`( ${mountScript({ ...tested, options })} ) && { umount ${tested.path} || :; }`;
    return script`unshare -m sh -c ${text}`;
  };
  return slowScript(
    `verify that ${entry.path} can be mounted at boot`,
    script`unshare -m true 2>/dev/null || { echo 'unshare -m failed. Run findmnt --verify before the next boot.' >&2; exit 0; }
${attempt([...tested.options, "ro"])} >/dev/null 2>&1 && exit
output=$(${attempt(tested.options)} 2>&1) || { printf '%s\n' "$output" >&2; exit 1; }`,
    {
      advice,
      warns: "Entry in /etc/fstab was not verified",
      work: `mount ${entry.path}`,
    },
  );
}

/**
 * Returns an operation that checks the layers of an overlay that stays mounted. A remount ignores them, and a second mount of the same
 * upper directory could corrupt it.
 */
export function testOverlay({ path, options }: FstabEntry): Operation {
  return slowScript(
    `verify that ${path} can be mounted at boot`,
    script`for layer in ${overlayLayers(options)}; do [ -d "$layer" ] || { printf '%s is not a directory\n' "$layer" >&2; exit 1; }; done`,
    { advice },
  );
}

/**
 * Returns the entry for a second mount of the same block device. Another loop device for the same data could corrupt it. The kernel
 * refuses to mount a file system on top of itself, so the target is /sys, which exists everywhere and is never on a device.
 */
const asSecondMount = (entry: FstabEntry, { source, type }: LiveMount): FstabEntry => ({
  ...entry,
  source,
  type,
  path: "/sys",
  options: entry.options.filter((one) => !/^(?:loop|offset|sizelimit)(?:=|$)/.test(one)),
});

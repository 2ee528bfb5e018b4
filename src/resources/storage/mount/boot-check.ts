/**
 * @module Detects fstab entries that cannot be mounted at the next boot.
 *
 * If a local file system fails to mount and its entry has neither `nofail` nor `noauto`, systemd enters emergency mode,
 * in which sshd does not run. See systemd.mount(5) and "local-fs.target" in systemd.special(7).
 */
import {
  commonFileSystemTypes,
  type Diagnostic,
  errorAt,
  type FstabEntry,
  isRequiredAtBoot,
  markPersistent,
  type Operation,
  overlayLayers,
  script,
  slowScript,
} from "../../framework/index.ts";
import type { MountFacts } from "./facts.ts";
import type { LiveMount } from "./fstab.ts";
import { isBind } from "./options.ts";
import { mountScript } from "./scripts.ts";

/**
 * Groups of equivalent file system type names. fstab, blkid and the kernel may name the same format differently, as
 * with `ntfs` and `ntfs3`.
 */
const typeAliases = [
  /ntfs/,
  /^(?:vfat|msdos)$/,
  /^(?:nfs4?|efs)$/,
  /^(?:cifs|smb3)$/,
  /^(?:udf|iso9660)$/,
  /^zfs/,
];

/** Returns whether an fstab entry with the given `type` can mount a file system of the type `actual`. */
export const canMount = (type: string, actual: string): boolean =>
  type === "auto" ||
  type === actual ||
  (type === "ext4" && /^ext[23]$/.test(actual)) ||
  typeAliases.some((names) => names.test(type) && names.test(actual));

/** Returns the file system type found on the device if it conflicts with the type in the fstab entry. */
function findConflictingType({ type, options }: FstabEntry, facts: MountFacts): string | undefined {
  const { device, live } = facts;
  const isFuse = live?.type.startsWith("fuse") === true;
  const actual = device?.state === "used" ? device.type : isFuse ? undefined : live?.type;
  if (actual === undefined || isBind(options)) return undefined;
  // A mount helper such as mount.fuse2fs or mount.crypt may accept any format.
  if (facts.hasMountHelper && !commonFileSystemTypes.includes(type)) return undefined;
  return type.split(",").some((one) => one === live?.type || canMount(one, actual)) ? undefined : actual;
}

/**
 * Returns whether the facts from the host apply to this fstab entry. Facts are gathered for the configured `source` and
 * `type`, but the entry may have been edited to use other values if drift in those settings is ignored.
 */
const isDescribedBy = ({ source, type }: FstabEntry, facts: MountFacts): boolean =>
  source === facts.source && type === facts.type;

const namesDevice = (source: string): boolean => /^(?:\/dev\/|[A-Z]+=)/.test(source);

/** Returns an error if the entry's source does not exist or contains a different type of file system. */
export function findEntryError(entry: FstabEntry, facts: MountFacts): Diagnostic | undefined {
  if (!isDescribedBy(entry, facts)) return undefined;
  const { source, type } = entry;
  const { live } = facts;
  const isRequired = isRequiredAtBoot(entry);
  const consequence = isRequired ? " With this entry in /etc/fstab, the next boot would fail." : "";
  // Allow a nonexistent source if the file system is already mounted, since types such as tmpfs accept any source name.
  // Names that look like devices must always exist, because systemd waits for them at boot.
  if (facts.sourceMissing && (live === undefined || [source, live.source].some(namesDevice))) {
    const advice = isRequired
      ? ' If the source is optional, set mounted = false and add the option "nofail".'
      : "";
    const detail = `${source} does not exist on the host.${consequence} Run "lsblk -fp" on the host to list its devices with their labels and UUIDs.${advice}`;
    return errorAt("source", "mount-source-not-found", "Mount source not found", detail);
  }
  const actual = findConflictingType(entry, facts);
  if (actual === undefined) return undefined;
  const detail = `${source} contains ${actual}, but the configured type is ${type}.${consequence} Correct "type" or "source". A mount step never formats its source.`;
  const error = errorAt("type", "filesystem-type-mismatch", "File system type does not match", detail);
  // If the device is mounted, an earlier step cannot reformat it. Mark the error as persistent, so that it fails the
  // plan instead of being deferred to the apply.
  return live === undefined ? error : markPersistent(error);
}

/**
 * Returns the reason why an existing fstab entry would fail at the next boot, or undefined if no problem is detected.
 */
export function findBootError(entry: FstabEntry, facts: MountFacts): string | undefined {
  const isRequired = isRequiredAtBoot(entry);
  if (!isDescribedBy(entry, facts) || (!isRequired && facts.live === undefined)) return undefined;
  const error = findEntryError(entry, facts);
  // Plans show these strings as the value of `boot_error`.
  if (error?.code === "mount-source-not-found") return "Source does not exist";
  if (error !== undefined) return "File system type does not match";
  if (facts.live !== undefined) return undefined;
  if (facts.device?.state === "blank") return "Source has no file system";
  return facts.mountPointMissing ? "Mount point does not exist" : undefined;
}

const advice =
  '/etc/fstab was not changed. Correct "source", "type" or "options", or add the option "nofail" if the host can boot without this mount.';

/**
 * Returns an operation that mounts the entry in a private mount namespace, read-only if possible.
 *
 * This lets the kernel validate the source, type and options without changing the host's mounts. A missing mount point
 * is created and is not removed afterwards.
 *
 * @param live the current mount of the entry's device, if it stays mounted. A remount would not be a valid test,
 *   because it ignores options such as `subvol=`.
 */
export function testMount(entry: FstabEntry, live?: LiveMount): Operation {
  const tested = live === undefined ? entry : asSecondMount(entry, live);
  const attempt = (options: readonly string[]) => {
    // The explicit unmount stops the daemon of a FUSE file system, which would otherwise keep the namespace alive.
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
 * Returns an operation that checks the layer directories of a mounted overlay. A test mount is not possible: a remount
 * ignores the layers, and mounting the same upper directory twice could corrupt it.
 */
export function testOverlay({ path, options }: FstabEntry): Operation {
  return slowScript(
    `verify that ${path} can be mounted at boot`,
    script`for layer in ${overlayLayers(options)}; do [ -d "$layer" ] || { printf '%s is not a directory\n' "$layer" >&2; exit 1; }; done`,
    { advice },
  );
}

/**
 * Returns an fstab entry for test-mounting a block device that is already mounted.
 * Loop options are removed, because a second loop device for the same data could corrupt it. The test mounts on /sys,
 * which always exists, because the kernel refuses to mount a file system on top of itself.
 */
const asSecondMount = (entry: FstabEntry, { source, type }: LiveMount): FstabEntry => ({
  ...entry,
  source,
  type,
  path: "/sys",
  options: entry.options.filter((one) => !/^(?:loop|offset|sizelimit)(?:=|$)/.test(one)),
});

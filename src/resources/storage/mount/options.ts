/** @module Interprets mount options and compares them with the options that the kernel reports. See mount(8). */
import { findClosestName, parseSize, splitWords } from "../../framework/index.ts";
import type { LiveMount } from "./fstab.ts";

type MountOptionList = readonly string[];

/** Maps each generic mount flag to the options that turn it off. For example, `rw` turns off `ro`. */
const flags: Readonly<Record<string, MountOptionList>> = {
  ro: ["rw"],
  nosuid: ["suid"],
  nodev: ["dev"],
  noexec: ["exec"],
  noatime: ["atime", "strictatime"],
  nodiratime: ["diratime"],
};

const flagOptions = new Set(Object.entries(flags).flat(2));

const impliedFlags = new Map([
  ["user", ["noexec", "nosuid", "nodev"]],
  ["users", ["noexec", "nosuid", "nodev"]],
  ["owner", ["nosuid", "nodev"]],
  ["group", ["nosuid", "nodev"]],
]);

/**
 * Returns true if the mount options turn on a flag such as `ro`, false if they turn it off, and undefined if they do
 * neither. The last matching option wins.
 */
export function getFlag(options: MountOptionList, flag: string): boolean | undefined {
  const last = options
    .flatMap((one) => impliedFlags.get(one) ?? one)
    .findLast((one) => one === flag || flags[flag]!.includes(one));
  return last === undefined ? undefined : last === flag;
}

export const isBind = (options: MountOptionList): boolean =>
  options.includes("bind") || options.includes("rbind");

/**
 * Removes the options that matter only at boot. In particular, `nofail` would make mount(8) report success for a
 * missing device.
 */
export const effectiveOptions = (options: MountOptionList): MountOptionList =>
  options.filter((one) => !/^(?:defaults|auto|noauto|nofail|x-systemd\..*|comment=.*)$/.test(one));

/** Returns whether two option lists are equivalent. Order matters only between options that contradict each other. */
export function areSameOptions(a: MountOptionList, b: MountOptionList): boolean {
  const meaning = (options: MountOptionList) => [
    ...Object.keys(flags).map((flag) => getFlag(options, flag)),
    ...options
      .filter((one) => one === "strictatime" || (one !== "defaults" && !flagOptions.has(one)))
      .toSorted(),
  ];
  return meaning(a).join() === meaning(b).join();
}

/** Returns the options that are specific to the file system, without generic flags and boot options. */
export const filesystemOptions = (options: MountOptionList): MountOptionList =>
  effectiveOptions(options).filter((one) => !flagOptions.has(one) && one !== "_netdev");

/**
 * Returns whether the kernel may report a mount flag even though it is not configured. For example, bind mounts inherit
 * flags, FUSE adds some, and some file systems are always read-only.
 */
const isImplicitFlag = (flag: string, options: MountOptionList, { type }: LiveMount): boolean =>
  isBind(options) ||
  type.startsWith("fuse") ||
  (flag === "ro" && /^(?:squashfs|iso9660|erofs|udf|cramfs|overlay)$/.test(type));

/**
 * The largest expected memory page size, in bytes. Smaller differences in the size of a tmpfs are not drift, because
 * the kernel rounds the size up to whole pages.
 */
const maxPageBytes = 64 * 1024;

/** Options that the kernel always reports while they are in effect, each with the option that turns it off. */
const reportedOptions = new Map([
  ["sync", "async"],
  ["lazytime", "nolazytime"],
  ["nosymfollow", "symfollow"],
]);

/** Returns the option that the kernel uses instead of a configured one, if the kernel reports it reliably. */
function findReplacedOption(option: string, wanted: MountOptionList, live: LiveMount): string | undefined {
  // A bind mount shares most options with its source, and a FUSE daemon interprets its options itself.
  if (isBind(wanted) || live.type.startsWith("fuse")) return undefined;
  const opposite = reportedOptions.get(option);
  if (opposite !== undefined)
    return live.options.includes(option) || wanted.includes(opposite) ? undefined : opposite;
  const key = /^(?:errors|commit)=/.exec(option)?.[0];
  if (key === undefined || !live.type.startsWith("ext")) return undefined;
  const [configured, actual] = [wanted, live.options].map((list) =>
    list.findLast((one) => one.startsWith(key)),
  );
  return option === configured ? actual : undefined;
}

/**
 * Returns the options to report for an active mount. These are the configured options, with any that have drifted
 * replaced by their actual values.
 *
 * Only generic flags such as `ro`, the size of a tmpfs and two options of ext4 are compared. The kernel rewrites other
 * file-system-specific options, so they cannot be compared reliably.
 */
export function observeLiveOptions(wanted: MountOptionList, live: LiveMount): MountOptionList {
  let options = wanted.map((one) => findReplacedOption(one, wanted, live) ?? one);
  for (const [flag, opposites] of Object.entries(flags)) {
    const isSet = live.options.includes(flag);
    const expected = getFlag(wanted, flag) ?? (isSet && isImplicitFlag(flag, wanted, live));
    if (isSet === expected) continue;
    options = [
      ...options.filter((one) => one !== flag && !opposites.includes(one)),
      isSet ? flag : opposites[0]!,
    ];
  }
  const [size, liveSize] = [wanted, live.options].map((list) =>
    list.findLast((one) => one.startsWith("size=")),
  );
  const bytes = (option = "") => parseSize(option.slice("size=".length)) ?? Number.NaN;
  const isResized = live.type === "tmpfs" && Math.abs(bytes(size) - bytes(liveSize)) >= maxPageBytes;
  return isResized ? options.map((one) => (one === size ? liveSize! : one)) : options;
}

/**
 * Returns the options for a remount. Every flag is listed explicitly, because versions of mount(8) treat omitted flags
 * differently.
 *
 * @param previous the options that fstab contained before the change
 */
export function remountOptions(
  wanted: MountOptionList,
  previous: MountOptionList,
  live: LiveMount,
): MountOptionList {
  const stays = (flag: string) =>
    live.options.includes(flag) && isImplicitFlag(flag, wanted, live) && getFlag(previous, flag) !== true;
  const named = Object.entries(flags).map(([flag, [opposite]]) =>
    (getFlag(wanted, flag) ?? stays(flag)) ? flag : opposite!,
  );
  // The kernel keeps `noatime` unless another access time mode is given explicitly.
  const atime = wanted.includes("strictatime")
    ? ["strictatime"]
    : named.includes("atime")
      ? ["relatime"]
      : [];
  const own = filesystemOptions(wanted)
    .filter((one) => one !== "loop")
    .map((one) => (one === "rbind" ? "bind" : one));
  return ["remount", ...own, ...named, ...atime];
}

/** Returns the same name for all options that control one feature, such as `discard=async` and `nodiscard`. */
const getFeature = (option: string): string =>
  option.replace(/^no|(?:-force)?=.*|-force$/g, "").replace("nr_blocks", "size");

/**
 * Returns the active options of the file system that were removed from fstab, as the kernel spells them. A remount resets
 * the generic flags, but each file system decides whether it resets its own options, and most do not.
 */
export function findRemovedOptions(
  wanted: MountOptionList,
  previous: MountOptionList,
  live: LiveMount,
): MountOptionList {
  const removed = new Set(filesystemOptions(previous).map(getFeature));
  for (const one of [...wanted, ...reportedOptions.keys(), "relatime"]) removed.delete(getFeature(one));
  return live.options.filter((one) => removed.has(getFeature(one)));
}

/** Well-known mount options, which are never reported as possible typos. */
const commonOptions =
  splitWords(`defaults auto noauto nofail _netdev bind rbind loop user users nouser owner group relatime norelatime
  lazytime nolazytime sync async dirsync nosymfollow shared rshared slave rslave private rprivate discard nodiscard acl noacl
  errors commit size mode uid gid umask dmask fmask nr_inodes subvol subvolid compress credentials username vers hard soft
  rsize wsize timeo retrans hidepid usrquota grpquota prjquota x-systemd.automount x-systemd.requires x-systemd.device-timeout`);

/** Matches valid file system options that would otherwise be mistaken for misspellings of common options. */
const lookalikes =
  /^(?:cruid|nouuid|grpid|noac|nocto|noload|nolock|ac|ver|wsync|guest|.*quota|.size|.*context)$/;

/**
 * Finds probable typos in mount options, and returns each with a suggested correction. Common options and options
 * already in use on the host are assumed to be correct.
 */
export function findMisspelledOptions(
  options: MountOptionList,
  mounts: readonly LiveMount[],
): readonly (readonly [string, string])[] {
  const optionName = (option: string) => option.split("=")[0]!;
  const known = new Set([
    ...flagOptions,
    ...commonOptions,
    ...mounts.flatMap((mount) => mount.options.map(optionName)),
  ]);
  return options.map(optionName).flatMap((name) => {
    const isKnown = known.has(name) || known.has(name.replace(/^no/, "")) || lookalikes.test(name);
    const near = isKnown ? undefined : findClosestName(name, known);
    return near === undefined ? [] : [[name, near] as const];
  });
}

/**
 * @module Mount options: what they mean, and which of them the kernel reports back. See mount(8).
 */
import { findClosestName, splitWords } from "../../framework/index.ts";
import { parseSize } from "../shared/block-devices.ts";
import type { LiveMount } from "./fstab.ts";

type Options = readonly string[];

/** Flags that the kernel reports for every mount, each with the options that clear it. */
const flags: Readonly<Record<string, Options>> = {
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

/** Whether the options set a flag or clear it: the last one counts. Undefined if they do not mention it. */
export function getFlag(options: Options, flag: string): boolean | undefined {
  const last = options
    .flatMap((one) => impliedFlags.get(one) ?? one)
    .findLast((one) => one === flag || flags[flag]!.includes(one));
  return last === undefined ? undefined : last === flag;
}

export const isBind = (options: Options): boolean => options.includes("bind") || options.includes("rbind");

/** Without those for the boot. With `nofail`, mount(8) would report success for a missing device. */
export const effectiveOptions = (options: Options): Options =>
  options.filter((one) => !/^(?:defaults|auto|noauto|nofail|x-systemd\..*|comment=.*)$/.test(one));

/** Whether both mean the same: order only matters among options that contradict each other. */
export function areSameOptions(a: Options, b: Options): boolean {
  const meaning = (options: Options) => [
    ...Object.keys(flags).map((flag) => getFlag(options, flag)),
    ...options
      .filter((one) => one === "strictatime" || (one !== "defaults" && !flagOptions.has(one)))
      .toSorted(),
  ];
  return meaning(a).join() === meaning(b).join();
}

/** The options of the file system itself. */
export const filesystemOptions = (options: Options): Options =>
  effectiveOptions(options).filter((one) => !flagOptions.has(one) && one !== "_netdev");

/** Whether a mount may have the flag unasked: a bind mount inherits it, FUSE adds it, the format cannot be written. */
const isImplicitFlag = (flag: string, options: Options, { type }: LiveMount): boolean =>
  isBind(options) ||
  type.startsWith("fuse") ||
  (flag === "ro" && /^(?:squashfs|iso9660|erofs|udf|cramfs|overlay)$/.test(type));

/** The kernel rounds the size of a tmpfs up to pages, which have up to this many bytes. */
const maxPageBytes = 64 * 1024;

/**
 * The wanted options, changed where the live mount contradicts them. Only the flags and the size of a tmpfs are compared: file
 * systems rename, add and omit their own options.
 */
export function observeLiveOptions(wanted: Options, live: LiveMount): Options {
  let options = wanted;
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
 * Options of a remount. Every flag is named, since versions of mount(8) differ in what becomes of the others.
 *
 * @param previous the options in fstab so far
 */
export function remountOptions(wanted: Options, previous: Options, live: LiveMount): Options {
  const stays = (flag: string) =>
    live.options.includes(flag) && isImplicitFlag(flag, wanted, live) && getFlag(previous, flag) !== true;
  const named = Object.entries(flags).map(([flag, [opposite]]) =>
    (getFlag(wanted, flag) ?? stays(flag)) ? flag : opposite!,
  );
  // Without a word about access times the kernel keeps `noatime`.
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

/** Common options that no mount of a host may happen to show. */
const commonOptions =
  splitWords(`defaults auto noauto nofail _netdev bind rbind loop user users nouser owner group relatime norelatime
  lazytime nolazytime sync async dirsync nosymfollow shared rshared slave rslave private rprivate discard nodiscard acl noacl
  errors commit size mode uid gid umask dmask fmask nr_inodes subvol subvolid compress credentials username vers hard soft
  rsize wsize timeo retrans hidepid usrquota grpquota prjquota x-systemd.automount x-systemd.requires x-systemd.device-timeout`);

/** Options of some file system that are spelled nearly like a common one. */
const lookalikes =
  /^(?:cruid|nouuid|grpid|noac|nocto|noload|nolock|ac|ver|wsync|guest|.*quota|.size|.*context)$/;

/** Pairs of an unknown option and the known one that it nearly spells, by the common options and those in use on the host. */
export function findMisspelledOptions(
  options: Options,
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

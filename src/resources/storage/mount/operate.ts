/**
 * @module From a wanted mount and the facts to operations.
 */

import { script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { differingSettings, type View } from "../../framework/observed-settings.ts";
import type { Operation } from "../../framework/operation.ts";
import { simplePath } from "../../framework/paths/settings.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { slowScript } from "../../framework/system/converge.ts";
import type { FstabEntry } from "../../framework/system/fstab.ts";
import { isRequiredAtBoot } from "../../framework/system/fstab.ts";
import { isTheirs, wantedOf } from "../../framework/system/observe.ts";
import { findBootError, testMount, testOverlay } from "./boot-check.ts";
import type { MountFacts } from "./facts.ts";
import { writeFstab } from "./fstab.ts";
import { effectiveOptions, optionsOfLive, ownOptions, remountOptions, sameOptions } from "./options.ts";
import { mountSchema } from "./schema.ts";
import { mountScript, refuseReplaceablePaths, remountScript, unmountScript } from "./scripts.ts";

/** Undefined: it is mounted on demand, and either is right. */
export function wantsMounted({ mounted, options }: PlainObject): boolean | undefined {
  if (typeof mounted === "boolean") return mounted;
  return stringsOf(options).some((one) => one === "noauto" || one === "x-systemd.automount")
    ? undefined
    : true;
}

export const viewOfEntry = ({ source, type, options, pass }: FstabEntry, object: PlainObject): View => ({
  source,
  type,
  options: [...options],
  pass: object.pass === null ? undefined : pass,
});

const wantedEntry = (want: PlainObject, { entries: [old] }: MountFacts): FstabEntry => ({
  path: simplePath(String(want.path)),
  source: String(want.source),
  type: String(want.type),
  options: stringsOf(want.options),
  dump: old?.dump ?? 0,
  pass: Number(want.pass ?? old?.pass ?? 0),
});

/** Returns the entry that fstab has after the apply. Externally managed settings keep their values from fstab. */
export function plannedEntry(want: PlainObject, facts: MountFacts): FstabEntry {
  const [old] = facts.entries;
  return wantedEntry(wantedOf(old === undefined ? {} : viewOfEntry(old, want), want), facts);
}

/** Whether options change that a remount rejects, or silently ignores. */
export function needsFreshMount({ options }: PlainObject, { live, entries: [old] }: MountFacts): boolean {
  if (live === undefined || old === undefined) return false;
  const hasFixedOptions = /^(?:nfs|cifs|smb|fuse|overlay|vfat|exfat)/.test(live.type);
  const fixed = (all: readonly string[]) =>
    ownOptions(all).filter((one) => hasFixedOptions || /^(?:subvol|offset=|r?bind$)/.test(one));
  return !sameOptions(fixed(stringsOf(options)), fixed(old.options));
}

/** The live mount comes first: an entry that cannot be mounted would stop the next boot. */
export function operateMount(want: PlainObject, facts: MountFacts): readonly Operation[] {
  const stored = facts.entries.map((old) => viewOfEntry(old, want));
  const settings = wantedOf(stored[0] ?? {}, want);
  const entry = wantedEntry(settings, facts);
  const isStored =
    facts.entries[0]?.path === entry.path &&
    stored.every((view) => differingSettings(mountSchema, settings, view).length === 0);
  const keepsSource = entry.source === stored[0]?.source && entry.type === stored[0]?.type;
  const isTheirMount =
    facts.foreign.length > 0 && keepsSource && (isTheirs(want, "source") || isTheirs(want, "type"));
  const isVerified = isStored && findBootError(entry, facts) === undefined;
  return [
    ...(isVerified || want.allow_replaceable_paths === true ? [] : [checkPaths(entry)]),
    ...(isTheirMount ? [] : liveOperations(want, entry, facts)),
    ...(isVerified || isTheirMount ? [] : bootTest(want, entry, facts)),
    ...(isStored ? [] : writeEntry(facts, entry)),
  ];
}

/** @param entry replaces the entries for the mount point; undefined removes them */
const writeEntry = ({ fstab, entries }: MountFacts, entry: FstabEntry | undefined): readonly Operation[] =>
  writeFstab(fstab, ({ path }) => entries.some((old) => old.path === path), entry);

function endsMounted(want: PlainObject, { options }: FstabEntry, { live, foreign }: MountFacts): boolean {
  const isMounted = live !== undefined || foreign.length > 0;
  return wantsMounted({ ...wantedOf({ mounted: isMounted }, want), options: [...options] }) ?? isMounted;
}

/** Tests an entry that the boot depends on, unless the apply mounts it anyway. */
function bootTest(want: PlainObject, entry: FstabEntry, facts: MountFacts): readonly Operation[] {
  if (!isRequiredAtBoot(entry)) return [];
  if (!endsMounted(want, entry, facts)) return [testMount(entry)];
  const { live, device } = facts;
  if (live?.type === "overlay" && entry.type === "overlay") return [testOverlay(entry)];
  // No remount checks the options if only "nofail" or "noauto" is removed.
  if (live?.type === "tmpfs" && entry.type === "tmpfs") return [testMount(entry, live)];
  const isMountedDevice = device?.state === "used" && live?.source.startsWith("/dev/") === true;
  if (!isMountedDevice || live.source === "/dev/root" || live.type.startsWith("fuse")) return [];
  return needsFreshMount(want, facts) ? [] : [testMount(entry, live)];
}

const checkPaths = (entry: FstabEntry): Operation =>
  slowScript(`accept the paths of the mount ${entry.path}`, refuseReplaceablePaths(entry), {
    advice:
      "Use paths below directories that only root can write to, or set allow_replaceable_paths = true if you trust those users.",
  });

function liveOperations(want: PlainObject, entry: FstabEntry, facts: MountFacts): readonly Operation[] {
  const {
    live,
    foreign,
    entries: [old],
  } = facts;
  const unmountOne = unmount(old ?? entry);
  const uncover = foreign.map(() => unmountOne);
  if (!endsMounted(want, entry, facts)) return live === undefined ? uncover : [...uncover, unmountOne];
  if (live === undefined) return [...uncover, mount(entry, foreign.length > 0 ? old : undefined)];
  if (isTheirs(want, "options")) return uncover;
  if (needsFreshMount(want, facts)) return [...uncover, unmountOne, mount(entry, old)];
  const previous = old?.options ?? [];
  const isCurrent =
    sameOptions(effectiveOptions(entry.options), effectiveOptions(previous)) &&
    sameOptions(entry.options, optionsOfLive(entry.options, live));
  if (isCurrent) return uncover;
  const remount = remountScript(entry, remountOptions(entry.options, previous, live));
  return [...uncover, slowScript(`remount ${entry.path}`, remount, { advice, work: `mount ${entry.path}` })];
}

const advice = "/etc/fstab was not changed. `dmesg` on the host may have the kernel's reason.";

/** @param fallback what was unmounted for it, and is mounted again if it fails */
const mount = (entry: FstabEntry, fallback: FstabEntry | undefined): Operation =>
  slowScript(
    `mount ${entry.path}`,
    fallback === undefined
      ? mountScript(entry)
      : script`( ${mountScript(entry)} ) && exit
( ${mountScript(fallback)} ) && echo 'The previous file system was mounted again.' >&2
exit 1`,
    { advice, work: `mount ${entry.path}` },
  );

const unmount = ({ path, options }: FstabEntry): Operation =>
  slowScript(`unmount ${path}`, unmountScript(path, options.includes("rbind")), {
    advice: `If it is busy, \`fuser -vm ${path}\` on the host shows who uses it.`,
    work: `mount ${path}`,
  });

/** @param mountedByUs false for what was mounted before it had an entry, as `/dev/shm` is: that stays mounted */
export function removeMount(
  prior: PlainObject,
  facts: MountFacts,
  mountedByUs: boolean,
): readonly Operation[] {
  const entry = wantedEntry(prior, facts);
  // After drift the facts are about the source that somebody else mounted there.
  const isOnTop = facts.source === entry.source && facts.live !== undefined && facts.foreign.length === 0;
  return [
    ...(isOnTop && (mountedByUs || prior.on_remove === "delete") ? [unmount(entry)] : []),
    ...writeEntry(facts, undefined),
  ];
}

/** @module Builds the operations that mount, remount or unmount a file system and update its fstab entry. */

import type { Key } from "../../framework/index.ts";
import {
  type ApplyRequest,
  asRefusal,
  type DeleteRequest,
  type Desired,
  type Diagnostic,
  definiteValue,
  enterParentDirectory,
  errorAt,
  excerpt,
  type FstabEntry,
  findDifferingSettings,
  isCreated,
  isRequiredAtBoot,
  normalizeSlashes,
  type Operation,
  type PartialValues,
  pathKey,
  quickScript,
  requirePrivateMatches,
  type Stored,
  script,
  slowScript,
} from "../../framework/index.ts";
import { findBootError, testMount, testOverlay } from "./boot-check.ts";
import type { MountFacts } from "./facts.ts";
import { type LiveMount, writeFstab } from "./fstab.ts";
import {
  areSameOptions,
  effectiveOptions,
  filesystemOptions,
  observeLiveOptions,
  remountOptions,
} from "./options.ts";
import { type MountSettings, mountSettings } from "./schema.ts";
import { mountScript, remountScript, unmountScript } from "./scripts.ts";
import { listFuseSources } from "./source-roles.ts";

/** A mount's desired settings and its current state on the host. Used during both plan and apply. */
export type DesiredAndCurrentMount = Pick<
  ApplyRequest<MountSettings, MountFacts>,
  "desired" | "facts" | "isIgnored"
>;

/**
 * Returns whether the file system must be mounted, or undefined if it is mounted on demand and either state is
 * acceptable.
 */
export function desiredMountState({
  mounted,
  options,
}: Pick<Desired<MountSettings>, "mounted" | "options">): boolean | undefined {
  if (mounted !== null) return mounted;
  return definiteValue(options)?.some((one) => one === "noauto" || one === "x-systemd.automount")
    ? undefined
    : true;
}

/**
 * Converts an fstab entry to the settings of a `mount` step. The fsck order (`pass`) is included only if it is
 * configured.
 */
export const entryValues = (
  { source, type, options, pass }: FstabEntry,
  settings: Pick<Stored<MountSettings>, "pass">,
): PartialValues<MountSettings> => ({
  source,
  type,
  options,
  pass: settings.pass === null ? undefined : pass,
});

/**
 * Returns the entry that fstab will contain after the apply. Settings whose drift is ignored keep their current values
 * from fstab. If the entry was deleted after the plan, the planned source and type are used.
 */
export function plannedEntry({ desired, facts, isIgnored }: DesiredAndCurrentMount): FstabEntry {
  const [old] = facts.entries;
  return {
    path: normalizeSlashes(desired.path),
    source: definiteValue(desired.source) ?? old?.source ?? facts.source,
    type: definiteValue(desired.type) ?? old?.type ?? facts.type,
    options: (isIgnored("options") ? old?.options : definiteValue(desired.options)) ?? [],
    dump: old?.dump ?? 0,
    pass: desired.pass ?? old?.pass ?? 0,
  };
}

/**
 * Returns whether the file system must be unmounted and mounted again, because a remount would reject or ignore a
 * changed option.
 */
export function needsFreshMount(
  { options }: Pick<Desired<MountSettings>, "options">,
  { live, entries: [old] }: MountFacts,
): boolean {
  if (live === undefined || old === undefined) return false;
  const hasFixedOptions = /^(?:nfs|cifs|smb|fuse|overlay|vfat|exfat)/.test(live.type);
  const fixed = (all: readonly string[]) =>
    filesystemOptions(all).filter((one) => hasFixedOptions || /^(?:subvol|offset=|r?bind$)/.test(one));
  return !areSameOptions(fixed(definiteValue(options) ?? []), fixed(old.options));
}

/**
 * Returns the operations that create or update a mount. The file system is mounted before fstab is written, so that a
 * broken entry never reaches fstab and breaks the next boot.
 */
export function applyMount(request: DesiredAndCurrentMount): readonly Operation[] {
  const { desired, facts } = request;
  const [old] = facts.entries;
  const entry = plannedEntry(request);
  const isStored =
    old?.path === entry.path &&
    facts.entries.every(
      (one) => findDifferingSettings(mountSettings, entry, entryValues(one, desired)).length === 0,
    );
  if (!desired.live) return isStored ? [] : [createMountPoint(entry), ...writeEntry(facts, entry)];
  const isExternalMount = isExternallyMounted(request, entry);
  const isVerified = isStored && findBootError(entry, facts) === undefined;
  const changes = [
    ...(isVerified ? [] : checkPatterns(entry)),
    ...(isExternalMount ? [] : liveOperations(request, entry)),
    ...(isVerified || isExternalMount ? [] : bootTest(request, entry)),
  ];
  return [...markContained(changes, facts), ...(isStored ? [] : writeEntry(facts, entry))];
}

/**
 * Lets scripts use the host's persistent shell if the kernel mounts the file system without a helper program. A helper may
 * leave a daemon behind.
 */
function markContained(operations: readonly Operation[], facts: MountFacts): readonly Operation[] {
  const { type, types, hasMountHelper, foreign, entries } = facts;
  const isBuiltIn = (type === "none" || types.includes(type)) && !type.startsWith("fuse") && !hasMountHelper;
  const involvesOtherType = foreign.length > 0 || entries.some((entry) => entry.type !== type);
  if (!isBuiltIn || involvesOtherType) return operations;
  return operations.map((one) => (one.do === "script" ? { ...one, isContained: true } : one));
}

const createMountPoint = ({ path }: FstabEntry): Operation =>
  quickScript(
    `create the mount point ${path}`,
    script`[ ! -e ${path} ] || exit 0
${enterParentDirectory(path, true, true)}
c3x_mkdir 022 "./$c3x_name"`,
  );

/** Returns whether another file system is mounted on the path, and `drift.ignore` says to leave it there. */
function isExternallyMounted({ facts, isIgnored }: DesiredAndCurrentMount, entry: FstabEntry): boolean {
  const [old] = facts.entries;
  const keepsSource = entry.source === old?.source && entry.type === old.type;
  return facts.foreign.length > 0 && keepsSource && (isIgnored("source") || isIgnored("type"));
}

/** Returns an error if an update would unmount or remount a file system that covers the step's own mount. */
export function findCoveredMountError(request: DesiredAndCurrentMount): Diagnostic | undefined {
  const { cover } = request.facts;
  const entry = plannedEntry(request);
  if (cover === undefined || isExternallyMounted(request, entry)) return undefined;
  return liveOperations(request, entry).length === 0 ? undefined : coveredMountError(cover);
}

const coveredMountError = ({ source, type, path }: LiveMount): Diagnostic =>
  errorAt(
    "path",
    "mount-point-in-use",
    "Mount point is already in use",
    `${excerpt(source)} (${excerpt(type)}) is mounted on top of another file system on ${path}. Conn3x does not unmount or remount it, because it may not belong to this step. Save any data that you need from it, run "umount ${path}" on the host, and try again.`,
  );

/**
 * Returns the operations that replace the mount point's fstab entries with `entry`, or remove them if it is undefined.
 */
const writeEntry = ({ fstab, entries }: MountFacts, entry: FstabEntry | undefined): readonly Operation[] =>
  writeFstab(fstab, ({ path }) => entries.some((old) => old.path === path), entry);

function willBeMounted(
  { desired, facts: { live, foreign }, isIgnored }: DesiredAndCurrentMount,
  { options }: FstabEntry,
): boolean {
  const isMounted = live !== undefined || foreign.length > 0;
  return isIgnored("mounted")
    ? isMounted
    : (desiredMountState({ mounted: desired.mounted, options }) ?? isMounted);
}

/**
 * Returns an operation that test-mounts an fstab entry, so that a broken entry cannot fail the next boot. The test is
 * skipped if the entry is optional at boot, or if the apply mounts it anyway.
 */
function bootTest(request: DesiredAndCurrentMount, entry: FstabEntry): readonly Operation[] {
  const { desired, facts } = request;
  if (!isRequiredAtBoot(entry)) return [];
  if (!willBeMounted(request, entry)) return [testMount(entry)];
  const { live, device } = facts;
  if (live?.type === "overlay" && entry.type === "overlay") return [testOverlay(entry)];
  // Test the options even though the tmpfs is already mounted. Removing "nofail" or "noauto" makes the entry required
  // at boot, but triggers no remount that would validate it.
  if (live?.type === "tmpfs" && entry.type === "tmpfs") return [testMount(entry, live)];
  const isMountedDevice = device?.state === "used" && live?.source.startsWith("/dev/") === true;
  if (!isMountedDevice || live.source === "/dev/root" || live.type.startsWith("fuse")) return [];
  return needsFreshMount(desired, facts) ? [] : [testMount(entry, live)];
}

function checkPatterns(entry: FstabEntry): readonly Operation[] {
  const check = requirePrivateMatches(listFuseSources(entry));
  return check ? [slowScript(`check the sources of ${entry.path}`, check)] : [];
}

function liveOperations(request: DesiredAndCurrentMount, entry: FstabEntry): readonly Operation[] {
  const { desired, facts } = request;
  const {
    live,
    foreign,
    entries: [old],
  } = facts;
  const unmountOne = unmount(old ?? entry);
  const uncover = foreign.map(() => unmountOne);
  if (!willBeMounted(request, entry)) return live === undefined ? uncover : [...uncover, unmountOne];
  if (live === undefined) return [...uncover, mount(entry, foreign.length > 0 ? old : undefined)];
  if (request.isIgnored("options")) return uncover;
  if (needsFreshMount(desired, facts)) return [...uncover, unmountOne, mount(entry, old)];
  const previous = old?.options ?? [];
  const isCurrent =
    areSameOptions(effectiveOptions(entry.options), effectiveOptions(previous)) &&
    areSameOptions(entry.options, observeLiveOptions(entry.options, live));
  if (isCurrent) return uncover;
  const remount = remountScript(entry, remountOptions(entry.options, previous, live));
  return [...uncover, slowScript(`remount ${entry.path}`, remount, { advice, work: `mount ${entry.path}` })];
}

const advice = "/etc/fstab was not changed. Check `dmesg` on the host for related kernel messages.";

/**
 * Returns the operation that mounts an fstab entry.
 * @param fallback the entry that was previously mounted on this path, which is restored if the new mount fails
 */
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

const unmount = ({ path, options }: Pick<FstabEntry, "path" | "options">): Operation =>
  slowScript(`unmount ${path}`, unmountScript(path, options.includes("rbind")), {
    advice: `If the file system is busy, run "fuser -vm ${path}" on the host to list the processes that use it.`,
    work: `mount ${path}`,
  });

/**
 * Returns the operations that remove a mount. By default, a file system that was already mounted before the step
 * existed, such as `/dev/shm`, stays mounted.
 */
export function removeMount({
  prior,
  facts,
  ownership,
}: DeleteRequest<MountSettings, MountFacts>): readonly Operation[] {
  const mustUnmount =
    prior.live && (isCreated(ownership, getLiveMountKey(prior.path)) || prior.on_remove === "delete");
  if (mustUnmount && facts.cover !== undefined) return [asRefusal(coveredMountError(facts.cover))];
  // Unmount only the file system that this step manages. If a different one has since been mounted on the path, leave
  // it alone.
  const isOnTop = facts.source === prior.source && facts.live !== undefined && facts.foreign.length === 0;
  const unmounts = isOnTop && mustUnmount;
  const changes = unmounts ? [unmount({ path: normalizeSlashes(prior.path), options: prior.options })] : [];
  return [...markContained(changes, facts), ...writeEntry(facts, undefined)];
}

/** Returns the key of a mounted file system, as opposed to its entry in fstab. */
export const getLiveMountKey = (path: string): Key => [...pathKey(path), "mounted file system:"];

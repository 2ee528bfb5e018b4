/**
 * @module Defines `conn3x_mount`, which manages a mounted file system and its entry in fstab.
 *
 * It avoids these bugs of similar tools:
 * - A bind mount is mounted again on every run (ansible-collections/ansible.posix#459).
 * - Removing a mount deletes its mount point (ansible/ansible#23590).
 * - A recursive bind mount cannot be unmounted (ansible-collections/ansible.posix#644).
 * - A manual remount is not detected, and an entry that cannot be mounted stays in fstab.
 */

import {
  claimIfMissing,
  claimPath,
  claimSharedFile,
  commonFileSystemTypes,
  type Diagnostic,
  driftedValues,
  errorAt,
  excerpt,
  findClosestName,
  fstabPath,
  isRequiredAtBoot,
  knownStrings,
  type PartialValues,
  type Problems,
  pathImport,
  pathKey,
  type ReadRequest,
  realPathId,
  reportReadFailure,
  type Settings,
  type SettingsDiff,
  type Stored,
  suggestName,
  type ValidateRequest,
  warningAt,
} from "../../framework/index.ts";
import { describeUuidMismatch, searchForUuid, uuidToRecord } from "../shared/device-uuid.ts";
import { type DevicePreconditionRequest, defineStorageStep } from "../shared/identity-check.ts";
import { mountBatch } from "./batch.ts";
import { findBootError, findEntryError } from "./boot-check.ts";
import { claimMountEntry, claimMountUnit, getPlannedMountState } from "./claims.ts";
import { type MountFacts, mountFacts } from "./facts.ts";
import type { LiveMount } from "./fstab.ts";
import {
  applyMount,
  type DesiredAndCurrentMount,
  desiredMountState,
  entryValues,
  findCoveredMountError,
  getLiveMountKey,
  needsFreshMount,
  plannedEntry,
  removeMount,
} from "./operations.ts";
import {
  areSameOptions,
  findMisspelledOptions,
  findRemovedOptions,
  isBind,
  observeLiveOptions,
} from "./options.ts";
import { type MountSettings, mountSettings } from "./schema.ts";

export const mountKind = defineStorageStep(
  {
    name: "mount",
    description:
      "Mounts a file system and manages its entry in `/etc/fstab`. An entry that is required at boot is written only after the mount has succeeded. With `mounted = false`, Conn3x verifies the entry with a test mount in a private mount namespace. Removing the step removes the entry, and unmounts the file system if Conn3x mounted it. The mount point and all data are kept. A plan cannot read a file system that is not mounted yet. If a later step finds a file there that it would overwrite or delete, it fails, and the next plan shows the difference. It only warns if a step in between, such as a package, may have created the file.",
    example: `step "cache" {
  mount {
    path    = "/var/cache/web"
    source  = "tmpfs"
    type    = "tmpfs"
    options = ["size=256M", "nosuid", "nodev"]
  }
}`,
    settings: mountSettings,
    validate: validateMount,
    occupies: {
      id: realPathId,
      paths: [fstabPath],
      lock: () => fstabPath,
      claims: ({ settings, facts }) => [
        // Unmounting erases a tmpfs, so another spelling of the path must not cause it.
        {
          ...claimIfMissing(getLiveMountKey(settings.path), facts && facts.live !== undefined, "path"),
          owns: "data",
        },
        ...claimMountUnit(settings),
        ...claimPath(settings.path, { role: "creates-if-missing", followsLinks: true }),
        ...claimSharedFile(fstabPath, "path"),
        ...claimMountEntry(settings),
      ],
      covers: ({ settings, facts }) =>
        settings.live && (facts === undefined || (!facts.live && getPlannedMountState(settings)))
          ? [pathKey(settings.path)]
          : [],
    },
    read: {
      query: mountFacts,
      followUp: searchForUuid<MountFacts>(),
      exists: ({ facts }) => facts.entries.length > 0,
      values: readValues,
      differences: {
        boot_error: ({ found: { boot_error } }) =>
          typeof boot_error === "string"
            ? [
                {
                  text: `The entry in /etc/fstab would fail at the next boot: ${excerpt(boot_error)}.`,
                  remedy: "The apply will check the entry again.",
                },
              ]
            : [],
      },
      onFailure: reportReadFailure("mount"),
    },
    plan: {
      editedFiles: ({ facts }) => ({ [fstabPath]: facts.fstab }),
      modify({ diff }) {
        diff.setNew("boot_error", null);
        if (mayChangeUuid(diff)) diff.setNewComputed("uuid");
      },
      check: ({ known, facts, isIgnored }) => known && findWarnings({ desired: known, facts, isIgnored }),
      sideEffects: ({ known, facts }) =>
        known && { text: known.live ? describeSideEffects(known, facts) : [] },
    },
    apply: applyMount,
    delete: removeMount,
    import: pathImport,
    execution: { batch: mountBatch },
  },
  {
    setting: "source",
    resolvedBy: ["type"],
    // Compare UUIDs only if `source` and `type` are unchanged. A new type implies a reformat, which changes the UUID.
    mismatch: (facts, { source, type, uuid }) =>
      source === facts.source && type === facts.type
        ? describeUuidMismatch(facts.source, uuid, facts)
        : undefined,
    findPreconditionError,
  },
);

/**
 * Returns whether the plan must show `uuid` as "known after apply", since an earlier step may format the device. A
 * stored UUID is kept while `source` and `type` are unchanged, so that it is not lost if the disk is detached.
 */
function mayChangeUuid(diff: SettingsDiff<MountSettings>): boolean {
  if (diff.hasChange("source") || diff.hasChange("type") || diff.hasChange("live")) return true;
  const needsUuid = diff.isKnown("options") && !knownStrings(diff.get("options")).includes("noauto");
  if (needsUuid && typeof diff.get("uuid") === "string") return false;
  return (["options", "pass", "mounted", "boot_error"] as const).some((name) => diff.hasChange(name));
}

function validateMount({
  config: { source, options, path, mounted, on_remove },
}: ValidateRequest<MountSettings>): Problems {
  if (path === "/" && (mounted === false || on_remove === "delete"))
    return [
      errorAt(
        "path",
        "root-unmount-refused",
        "Root file system cannot be unmounted",
        'The file system at / must stay mounted. Remove the "mounted" and "on_remove" settings.',
      ),
    ];
  if (!isBind(knownStrings(options)) || typeof source !== "string" || source.startsWith("/")) return [];
  return [
    errorAt(
      "source",
      "relative-mount-source",
      "Invalid bind mount source",
      'The source of a bind mount must be an absolute path. Set "source" to a path that starts with "/".',
    ),
  ];
}

/**
 * Returns a mount's current settings on the host. If a setting has drifted both in fstab and in the active mount, the
 * value from fstab is reported.
 */
function readValues({
  settings,
  facts,
}: ReadRequest<MountSettings, MountFacts>): PartialValues<MountSettings> {
  const { entries, live, foreign, device } = facts;
  // Do not record a UUID for `noauto` entries. They are typically removable media, whose UUID changes with each disk.
  const hasUuid = settings.source !== null && !settings.options.includes("noauto");
  const uuid = hasUuid ? uuidToRecord(settings.source, device) : null;
  const keepsUuid = device?.state === "missing" || (device?.state === "unknown" && device.uuid === undefined);
  const inFstab = driftedValues(
    mountSettings,
    settings,
    ...entries.map((entry) => entryValues(entry, settings)),
  );
  if (!settings.live) return { ...inFstab, uuid: null, boot_error: null };
  const shouldBeMounted = desiredMountState({
    mounted: settings.mounted,
    options: inFstab.options ?? settings.options,
  });
  const isMounted = live !== undefined || foreign.length > 0;
  const other = foreign.at(-1);
  return {
    ...(live &&
      driftedValues(mountSettings, settings, { options: observeLiveOptions(settings.options, live) })),
    ...inFstab,
    uuid: keepsUuid ? undefined : uuid,
    boot_error: entries.flatMap((entry) => findBootError(entry, facts) ?? [])[0] ?? null,
    mounted: shouldBeMounted === !isMounted ? isMounted : undefined,
    ...(other && foreignMountValues(other, settings)),
  };
}

/**
 * Returns the values to report if an unexpected file system is mounted on the path. They always differ from the
 * configuration, so that the plan shows drift even if the source and type happen to match.
 */
function foreignMountValues(
  { source, type }: LiveMount,
  settings: Stored<MountSettings>,
): PartialValues<MountSettings> {
  if (source !== settings.source) return { source };
  return type === settings.type ? { source: `${source} (another mount)` } : { type };
}

function findPreconditionError(
  request: DevicePreconditionRequest<MountSettings, MountFacts>,
): Diagnostic | undefined {
  const { desired, facts, prior } = request;
  if (!desired.live) return undefined;
  const other = facts.foreign.at(-1);
  if (other !== undefined && (prior === undefined || desired.path === "/")) {
    const detail = `${other.source} (${other.type}) is already mounted on ${other.path}. To manage the existing mount, set "source" to its source. Otherwise, unmount it first.`;
    return errorAt("path", "mount-point-in-use", "Mount point is already in use", detail);
  }
  const covered = prior && findCoveredMountError(request);
  return covered ?? (mustBeMountable(request) ? findEntryError(plannedEntry(request), facts) : undefined);
}

const mustBeMountable = (request: DesiredAndCurrentMount): boolean =>
  desiredMountState(request.desired) === true ||
  request.facts.live !== undefined ||
  isRequiredAtBoot(plannedEntry(request));

function findWarnings(
  request: DesiredAndCurrentMount & { readonly desired: Settings<MountSettings> },
): Problems {
  const { facts } = request;
  const { source, type, options }: Settings<MountSettings> = request.desired;
  const { live, elsewhere, mounts, types } = facts;
  const found = findMisspelledOptions(options, mounts).map(([name, near]) =>
    warningAt(
      "options",
      "unknown-mount-option",
      "Unknown mount option",
      `"${name}" is not a common mount option, and no mount on the host uses it. ${suggestName(near)}`,
    ),
  );
  if (!request.desired.live) return found;
  const error = mustBeMountable(request) ? undefined : findEntryError(plannedEntry(request), facts);
  if (error !== undefined) found.push({ ...error, severity: "warning" });
  const known = [...types, ...commonFileSystemTypes];
  const near = known.includes(type) ? undefined : findClosestName(type, known);
  if (near !== undefined)
    found.push(
      warningAt(
        "type",
        "unknown-filesystem-type",
        "Unknown file system type",
        `The host's kernel has not loaded a file system type named "${type}". ${suggestName(near)}`,
      ),
    );
  if (live === undefined && elsewhere.length > 0 && !options.some((one) => one.startsWith("subvol"))) {
    const detail = `${source} is already mounted on ${elsewhere[0]}, so both paths would show the same files. If this is intended, set source = "${elsewhere[0]}" and add the option "bind".`;
    found.push(warningAt("source", "source-already-mounted", "Source is already mounted elsewhere", detail));
  }
  return found;
}

function describeSideEffects(desired: Settings<MountSettings>, facts: MountFacts): readonly string[] {
  const hides =
    facts.hasContent &&
    facts.live === undefined &&
    desiredMountState(desired) === true &&
    desired.source !== desired.path;
  const rootOptions = (options: readonly string[]) => options.filter((one) => /^(?:mode|uid|gid)=/.test(one));
  const keepsRoot =
    facts.live?.type === "tmpfs" &&
    !areSameOptions(rootOptions(desired.options), rootOptions(facts.entries[0]?.options ?? []));
  const { live, entries } = facts;
  const isRemounted = live && desiredMountState(desired) !== false && !needsFreshMount(desired, facts);
  const removed = isRemounted ? findRemovedOptions(desired.options, entries[0]?.options ?? [], live) : [];
  const kept = removed.filter((one) => !keepsRoot || rootOptions([one]).length === 0);
  return [
    ...(keepsRoot
      ? [
          "keeps the current mode, uid and gid until the next boot, because unmounting a tmpfs erases its files",
        ]
      : []),
    ...kept.map(
      (option) =>
        `${live?.type === "tmpfs" ? "keeps" : "may keep"} ${excerpt(option)} until the next boot, because a remount does not reset every removed option`,
    ),
    ...facts.foreign.map(({ type }) => `requires unmounting the ${type} file system currently at this path`),
    ...(needsFreshMount(desired, facts)
      ? ["briefly unmounts the file system, because a remount cannot change these options"]
      : []),
    ...(hides ? ["hides the existing files in the mount point"] : []),
  ];
}

/**
 * @module `conn3x_mount`: a mounted file system and its entry in fstab.
 *
 * Faults of its peers that it avoids:
 * - A bind mount is mounted once more on every run (ansible-collections/ansible.posix#459).
 * - Removing a mount deletes its mount point (ansible/ansible#23590).
 * - A recursive bind mount cannot be unmounted (ansible-collections/ansible.posix#644).
 * - A remount by hand goes unseen, and an entry that cannot be mounted stays in fstab.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { nearest } from "../../../diagnostics/nearest.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { View } from "../../framework/observed-settings.ts";
import { obstacle, warningAt } from "../../framework/obstacles.ts";
import { importPath, resolvedPathId } from "../../framework/paths/settings.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { converging } from "../../framework/system/converge.ts";
import { fstabPath, isRequiredAtBoot } from "../../framework/system/fstab.ts";
import { observeViews } from "../../framework/system/observe.ts";
import { describeUuidMismatch, searchForUuid, uuidToRecord } from "../shared/device-uuid.ts";
import { withIdentityCheck } from "../shared/identity-check.ts";
import { commonTypes, findBootError, findEntryError } from "./boot-check.ts";
import { type MountFacts, type MountSubject, mountFacts } from "./facts.ts";
import type { LiveMount } from "./mountinfo.ts";
import {
  needsFreshMount,
  operateMount,
  plannedEntry,
  removeMount,
  viewOfEntry,
  wantsMounted,
} from "./operate.ts";
import { isBind, misspelledOptions, optionsOfLive, sameOptions } from "./options.ts";
import { mountSchema } from "./schema.ts";

const uncheckedKind: StepKind<MountFacts, MountSubject> = {
  role: "step",
  name: "mount",
  type: "conn3x_mount",
  example: `step "cache" {
  mount {
    path    = "/var/cache/web"
    source  = "tmpfs"
    type    = "tmpfs"
    options = ["size=256M", "nosuid", "nodev"]
  }
}`,
  id: resolvedPathId,
  imported: importPath,
  check,
  plan(diff) {
    diff.setNew("boot_error", null);
    if (mayChangeUuid(diff)) diff.setNewComputed("uuid");
  },
  facts: mountFacts,
  closer: searchForUuid(),
  isOurs: ({ entries }) => entries.length > 0,
  observe,
  exclusive: () => fstabPath,
  makesHolder: (found) => found.state === "present" && found.facts.live === undefined,
  ...converging({
    noun: "mount",
    schema: mountSchema,
    obstacle: findObstacle,
    warnings,
    effects,
    operate: operateMount,
    remove: removeMount,
  }),
};

export const mountKind = withIdentityCheck(uncheckedKind, {
  setting: "source",
  resolvedBy: ["type"],
  // A new type means that the source is formatted again, which changes its UUID.
  mismatch: (facts, { source, type, uuid }) =>
    source === facts.source && type === facts.type ? describeUuidMismatch(source, uuid, facts) : undefined,
});

/**
 * Returns whether the apply has to read the UUID again, because an earlier step may format the source. A recorded UUID of the same
 * source is kept: the apply could not read it from an absent disk.
 */
function mayChangeUuid(diff: ResourceDiff): boolean {
  if (diff.hasChange("source") || diff.hasChange("type")) return true;
  const needsUuid = diff.isKnown("options") && !stringsOf(diff.get("options")).includes("noauto");
  if (needsUuid && typeof diff.get("uuid") === "string") return false;
  return ["options", "pass", "mounted", "boot_error"].some((name) => diff.hasChange(name));
}

function check({ source, options, path, mounted, on_remove }: PlainObject): readonly Diagnostic[] {
  if (path === "/" && (mounted === false || on_remove === "delete"))
    return [
      obstacle(
        "path",
        "root-unmount-refused",
        "Root file system cannot be unmounted",
        "Leave mounted and on_remove out.",
      ),
    ];
  if (!isBind(stringsOf(options)) || typeof source !== "string" || source.startsWith("/")) return [];
  return [
    obstacle(
      "source",
      "relative-mount-source",
      "Source is not absolute",
      "The source of a bind mount is an absolute path.",
    ),
  ];
}

function observe(facts: MountFacts, object: PlainObject): PlainObject {
  const { entries, live, foreign, device } = facts;
  // An entry with noauto is commonly used for removable media.
  const uuid = stringsOf(object.options).includes("noauto") ? null : uuidToRecord(object.source, device);
  const keepsUuid = device?.state === "missing" || (device?.state === "unknown" && device.uuid === undefined);
  const stored = observeViews(mountSchema, object, ...entries.map((entry) => viewOfEntry(entry, object)));
  const isMounted = live !== undefined || foreign.length > 0;
  const other = foreign.at(-1);
  return observeViews(mountSchema, stored, {
    uuid: keepsUuid ? undefined : uuid,
    boot_error: entries.flatMap((entry) => findBootError(entry, facts) ?? [])[0] ?? null,
    mounted: wantsMounted(stored) === !isMounted ? isMounted : undefined,
    ...(other && viewOfForeign(other, object)),
    options:
      live && stored.options === object.options
        ? [...optionsOfLive(stringsOf(object.options), live)]
        : undefined,
  });
}

/** Another mount on the path is drift even where it has the configured source and type, as one on top of ours may. */
function viewOfForeign({ source, type }: LiveMount, object: PlainObject): View {
  if (source !== object.source) return { source };
  return type === object.type ? { source: `${source} (another mount)` } : { type };
}

function findObstacle(want: PlainObject, facts: MountFacts, prior?: PlainObject): Diagnostic | undefined {
  const other = facts.foreign.at(-1);
  if (other !== undefined && (prior === undefined || want.path === "/")) {
    const detail = `${other.source} (${other.type}) is mounted on ${other.path}. Name that as the source, or unmount it first.`;
    return obstacle("path", "mount-point-in-use", "Another file system is mounted there", detail);
  }
  return mustBeMountable(want, facts) ? findEntryError(plannedEntry(want, facts), facts) : undefined;
}

const mustBeMountable = (want: PlainObject, facts: MountFacts): boolean =>
  wantsMounted(want) === true || facts.live !== undefined || isRequiredAtBoot(plannedEntry(want, facts));

function warnings(want: PlainObject, facts: MountFacts): readonly Diagnostic[] {
  const { live, elsewhere, mounts, types } = facts;
  const options = stringsOf(want.options);
  const found = misspelledOptions(options, mounts).map(([name, near]) =>
    warningAt(
      "options",
      "unknown-mount-option",
      "Unknown mount option",
      `No mount on the host has the option "${name}". Did you mean "${near}"?`,
    ),
  );
  const error = mustBeMountable(want, facts) ? undefined : findEntryError(plannedEntry(want, facts), facts);
  if (error !== undefined) found.push({ ...error, severity: "warning" });
  const [type, known] = [String(want.type), [...types, ...commonTypes]];
  const near = known.includes(type) ? undefined : nearest(type, known);
  if (near !== undefined)
    found.push(
      warningAt(
        "type",
        "unknown-filesystem-type",
        "Unknown type of file system",
        `The host's kernel has not loaded "${type}". Did you mean "${near}"?`,
      ),
    );
  if (live === undefined && elsewhere.length > 0 && !options.some((one) => one.startsWith("subvol"))) {
    const detail = `${String(want.source)} is mounted on ${elsewhere[0]}, and both paths would show the same files. If that is meant, write source = "${elsewhere[0]}" with the option "bind".`;
    found.push(warningAt("source", "source-already-mounted", "Source is mounted elsewhere", detail));
  }
  return found;
}

function effects(want: PlainObject, facts: MountFacts): readonly string[] {
  const hides =
    facts.hasContent && facts.live === undefined && wantsMounted(want) === true && want.source !== want.path;
  const ofRoot = (options: readonly string[]) => options.filter((one) => /^(?:mode|uid|gid)=/.test(one));
  const keepsRoot =
    facts.live?.type === "tmpfs" &&
    !sameOptions(ofRoot(stringsOf(want.options)), ofRoot(facts.entries[0]?.options ?? []));
  return [
    ...(keepsRoot
      ? ["keeps its mode, uid and gid until the next boot: unmounting a tmpfs would empty it"]
      : []),
    ...facts.foreign.map(({ type }) => `needs the ${type} file system that is there now to be unmounted`),
    ...(needsFreshMount(want, facts)
      ? ["unmounts it for a moment: a remount cannot change these options"]
      : []),
    ...(hides ? ["hides the files that are in the directory now"] : []),
  ];
}

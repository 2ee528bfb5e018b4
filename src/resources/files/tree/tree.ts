/**
 * @module The `conn3x_tree` step, which copies the contents of a directory on the controller to a directory on the
 * host.
 *
 * It avoids these problems of Ansible's `copy` and `synchronize`:
 * - Each unchanged file takes several round trips.
 * - rsync must be installed on both machines.
 * - A trailing slash on the source changes the destination of all files.
 * - The timestamps of a fresh checkout are reported as a change.
 * - The destination directory receives the mode and owner of the local directory.
 * - Files remain on the host after they have been deleted from the source.
 * - Excluded files are deleted.
 *
 * See ansible/ansible#21513 and #4899.
 */

import {
  type ApplyRequest,
  type CheckRequest,
  type Desired,
  type Diagnostic,
  defineStep,
  dependingOn,
  describeEach,
  describeLaterEdits,
  hasUnknown,
  listPathsWithin,
  type Planned,
  type Problems,
  pathImport,
  pathLock,
  persistentErrorAt,
  type ReadFailureRequest,
  type Refusal,
  realPathId,
  warnAboutUnsafeEntry,
} from "../../framework/index.ts";
import {
  describePurgedEntries,
  getPlannedNames,
  warnAboutPurge,
} from "../directory/entries-to-fix-or-purge.ts";
import { warnAboutKeptReader } from "../file/secret-metadata.ts";
import { claimTree } from "./claims.ts";
import { describeChangedPaths, describeEntries, listExtraEntries, readValues } from "./compare.ts";
import type { TreeEntry } from "./entry.ts";
import { purgeFollowUp, type TreeFacts, treeQuery } from "./facts.ts";
import { getStoredEntries, parseManifest, planFiles, settingsOutsideManifest } from "./manifest.ts";
import { describeTreeRemoval, refuseUnreadable, removeTree, updateTree } from "./operations.ts";
import { type TreeSettings, treeSettings } from "./schema.ts";

export const treeKind = defineStep({
  name: "tree",
  description:
    "Copies the files, links and subdirectories of a directory from the controller to the host. Files are compared by hash, only changed files are transferred, and each file is written atomically. Entries that are deleted from the source are also removed from the host. A missing `path` is created, and an existing one keeps its owner and mode. When you remove the step, files that existed before it or whose content has changed on the host are kept, unless `on_remove` is `delete`. A user who can write to a managed file can delay its hashing with a huge sparse file.",
  example: `step "site" {
  tree {
    path    = "/srv/site"
    source  = "\${path.module}/site"
    exclude = [".git", "/uploads"]
    purge   = true
  }
}`,
  settings: treeSettings,
  occupies: {
    id: realPathId,
    lock: pathLock,
    displaces: ({ settings, facts }) => listExtraEntries(facts, settings).map(String).sort(),
    reach: "paths",
    claims: claimTree,
  },
  read: {
    query: treeQuery,
    absent: null,
    followUp: purgeFollowUp,
    // Once Conn3x has created the directory tree, treat it as existing even if it contains no files. An interrupted
    // apply may have created only the directories.
    exists: ({ facts, settings, wasCreated }) => wasCreated === true || hasAnyFile(facts, settings),
    values: readValues,
    differences: {
      files: ({ expected, found }) => describeEntries(expected, found),
      extra: ({ found }) =>
        describeEach(
          found.extra,
          (name) => `The directory has an extra entry: ${name}.`,
          "The directory has extra entries.",
        ),
    },
    onFailure: reportUnreadable,
  },
  plan: {
    modify({ diff, localTree }) {
      planFiles(diff, localTree);
      if (!diff.isIgnored("purge")) diff.setNew("extra", getPlannedNames(diff.get("purge")));
    },
    check: checkPlan,
  },
  apply: (request) =>
    updateTree(
      withEditedFiles(request),
      request.facts,
      request.prior,
      listPathsWithin(request.ownership.kept, request.desired.path),
    ),
  delete: removeTree,
  removal: { describe: describeTreeRemoval },
  import: pathImport,
  delivery: {
    getHashes({ settings, facts, name }) {
      const [entry, found] = [parseManifest(settings).get(name), facts.entries.get(name)];
      return {
        delivered: entry?.type === "file" ? entry.sha256 : undefined,
        actual: found?.link ? undefined : found?.sha256,
      };
    },
    conceal({ facts, files, isOverridden }) {
      const entries = new Map(facts.entries);
      for (const [name, { sha256 }] of files) entries.set(name, { ...entries.get(name)!, sha256 });
      return { ...facts, entries, isOverridden };
    },
  },
  display: {
    details: ({ before, after }) => [
      ...describePurgedEntries(before, after),
      ...describeChangedPaths(before, after),
      ...describeLaterEdits(before, after),
    ],
  },
});

/**
 * Ensures that an edit to a setting such as `owner` is applied even with `drift { mode = "warn" }`. That mode omits
 * `files` from the desired settings, so this function restores it from the prior state.
 */
function withEditedFiles({
  desired,
  prior,
  isSet,
  wasSet,
}: ApplyRequest<TreeSettings, unknown>): Desired<TreeSettings> {
  if (prior === undefined) return desired;
  const isEdited = settingsOutsideManifest.some(
    (name) => isSet(name) && (!wasSet(name) || desired[name] !== prior[name]),
  );
  return isEdited ? { ...desired, files: desired.files ?? prior.files } : desired;
}

/**
 * Checks whether any file from the source already exists on the host. If none does, the tree counts as newly created
 * instead of adopted, so destroying the step deletes the copied files.
 */
function hasAnyFile({ entries }: TreeFacts, settings: Planned<TreeSettings>): boolean {
  let hasOnlyDirectories = true;
  for (const [name, { type }] of parseManifest(settings)) {
    if (type === "directory") continue;
    if (entries.has(name)) return true;
    hasOnlyDirectories = false;
  }
  return hasOnlyDirectories;
}

const canCheck = ({ files, follow }: Planned<TreeSettings>): boolean => !hasUnknown([files, follow]);

const toPlanError = ({ code, summary, detail, dependsOn = [[]] }: Refusal): Diagnostic =>
  dependingOn(dependsOn, persistentErrorAt("path", code, summary, detail));

function reportUnreadable({
  settings,
  failure,
  phase,
}: ReadFailureRequest<TreeSettings>): readonly (Diagnostic | Refusal)[] {
  if (failure.state === "absent") return [];
  const refusal = refuseUnreadable(settings, failure.why, failure.cause);
  if (phase !== "plan") return [refusal];
  return canCheck(settings) ? [toPlanError(refusal)] : [];
}

/** Warns about the private files that keep another user's access, unless they are as the last apply left them. */
function warnOfAdoptedFiles({
  planned,
  facts,
  prior,
  context,
}: CheckRequest<TreeSettings, TreeFacts | null>) {
  const getPrivateBits = (entry?: TreeEntry) =>
    entry?.type === "file" && !((entry.bits ?? 0o004) & 0o004) ? entry.bits : undefined;
  const warnings = new Map<string, readonly Diagnostic[]>();
  parseManifest(planned).forEach((entry, name) => {
    const [bits, found] = [getPrivateBits(entry), facts?.entries.get(name)];
    if (bits === undefined || found?.kind !== "file" || found.link || facts?.isOverridden?.(name, "owner"))
      return;
    if (getPrivateBits(parseManifest(prior ?? {}).get(name)) !== undefined) return;
    // One file stands for all that have the same owners.
    const owners = `${found.uid}:${found.gid}`;
    if (warnings.get(owners)?.length) return;
    const file = context?.mayBeTrusted?.(found.owner) === false ? { ...found, shared: true as const } : found;
    warnings.set(owners, warnAboutKeptReader(`${planned.path}/${name}`, file, { ...planned, bits }, context));
  });
  return [...warnings.values()].flat();
}

function checkPlan(request: CheckRequest<TreeSettings, TreeFacts | null>): Problems {
  const { planned, facts, prior } = request;
  if (facts === null || !canCheck(planned)) return [];
  const [first] = updateTree(planned, facts, prior);
  const copied = getStoredEntries(prior ?? {});
  const extra = listExtraEntries(facts, planned).map(String);
  return [
    ...(first?.do === "refuse" ? [toPlanError(first)] : []),
    ...(extra.length > 0 ? warnAboutUnsafeEntry(facts) : []),
    ...warnOfAdoptedFiles(request),
    ...warnAboutPurge(planned, extra.filter((name) => !copied.has(name)).sort(), "exclude"),
  ];
}

/**
 * @module The `conn3x_directory` step, which manages a directory and its owner, group and mode.
 *
 * It avoids these problems of similar tools:
 * - `recurse` reports a change on every run (ansible/ansible#38839, #21124).
 * - The mode of new directories depends on the umask (#9902).
 * - A recursive removal descends into a mounted file system.
 */

import {
  type ApplyRequest,
  at,
  buildPathsScript,
  type ChangeContext,
  type DanglingLink,
  type DeleteRequest,
  type Desired,
  type Difference,
  defineStep,
  describeEach,
  describePathConflict,
  enterParentDirectory,
  errorDiagnostic,
  exactPrincipals,
  type FactQuery,
  type FailureCause,
  getRootName,
  hasUnknown,
  isKeptDirectory,
  isPlanRead,
  keptResponse,
  lines,
  type Operation,
  observeMetadata,
  type PartialValues,
  type PathFacts,
  type PathQueryKey,
  type Planned,
  type Problems,
  parsePaths,
  pathBatch,
  pathConflictWarning,
  pathId,
  pathImport,
  pathLock,
  pathSubject,
  pathsQuery,
  planMetadataChange,
  type ReadRequest,
  type Refusal,
  raw,
  refuseUnreadablePath,
  removeExtraSlashes,
  removeWithContents,
  reportKept,
  type Script,
  type SideEffects,
  sweepDirectory,
  useSharedQuery,
  type ValidateRequest,
  warnAboutUnsafeEntry,
} from "../../framework/index.ts";
import { claimDirectory } from "./claims.ts";
import { createDirectory, setDirectoryMetadata } from "./create.ts";
import {
  buildContentsProbe,
  type DriftedDirectoryEntries,
  describePurgedEntries,
  type PlannedDirectory,
  parseContents,
  planContents,
  quoteIfNeeded,
  settingsForRemoval,
  warnAboutLostPrivileges,
  warnAboutPurge,
  warnAboutRecursiveChange,
} from "./entries-to-fix-or-purge.ts";
import { removeExtraEntries, toDeclaredDirectory } from "./purge.ts";
import { setMetadataRecursively } from "./recurse.ts";
import { type DirectorySettings, directorySettings } from "./schema.ts";

type DirectoryFacts = (PathFacts & DriftedDirectoryEntries) | DanglingLink;

const directoryQuery: FactQuery<DirectoryFacts, PathQueryKey, Planned<DirectorySettings>> = {
  subject: pathSubject,
  split: useSharedQuery(pathsQuery),
  buildScript: (paths) => buildPathsScript(paths, false),
  parse: (stdout, paths) => parsePaths(stdout, paths, false),
};

export const directoryKind = defineStep({
  name: "directory",
  description:
    "Manages a directory. Missing parent directories are created with mode `0755`. Inside a user's directory, that user owns them. When the step is removed, the directory is deleted only if it is empty. Set `on_remove` to `delete` to delete its contents as well. Nothing is deleted if a file system is mounted at or below the path.",
  example: `step "site" {
  directory {
    path  = "/srv/site"
    owner = "www-data"
    mode  = "0755"
  }
}`,
  settings: directorySettings,
  validate: checkSettings,
  occupies: {
    id: pathId,
    lock: pathLock,
    displaces: ({ settings, facts }) =>
      settings.purge === true && facts.kind !== "dangling" ? (facts.extra ?? []) : [],
    reach: "paths",
    claims: claimDirectory,
  },
  read: {
    query: directoryQuery,
    absent: null,
    followUp: {
      buildProbe: ({ facts, settings, purpose }) =>
        facts.kind === "directory" ? buildContentsProbe(facts, settings, isPlanRead(purpose)) : undefined,
      parse: ({ response, facts }) => (facts.kind === "dangling" ? facts : parseContents(response, facts)),
    },
    // If the directory that Conn3x created has been replaced with a symbolic link, treat the directory as deleted.
    exists: ({ facts: { kind, link }, wasCreated }) => kind === "directory" && !(wasCreated && link),
    values: readValues,
    differences: {
      recurse: ({ found }) =>
        found.recurse === false ? describeDiffering(found.differing ?? "unlisted") : undefined,
      differing: ({ found }) => describeDiffering(found.differing),
      extra: ({ found }) =>
        describeEach(
          found.extra,
          (name) => `The directory has an extra entry: ${name}.`,
          "The directory has extra entries.",
        ),
    },
    exactNames: ({ facts, settings }) => (facts.kind === "dangling" ? {} : exactPrincipals(facts, settings)),
    onFailure: refuseUnreadablePath(
      (problem, cause) => refuse("create", problem, cause),
      (problem, cause) => refuse("remove", problem, cause),
    ),
  },
  plan: {
    modify: planContents,
    check: ({ planned, facts }) => (facts === null ? [] : checkPlan(planned, facts)),
    sideEffects: ({ planned, facts, changes }) =>
      listRemovalEffects(planned, facts) ?? listReleasedEntries(planned, facts, changes),
  },
  apply: applyDirectory,
  delete: removeDirectory,
  removal: { asSettings: settingsForRemoval, dataLoss: { location: "the directory" } },
  import: pathImport,
  display: {
    details: ({ before, after }) => describePurgedEntries(before, after),
    removal: ({ settings }) => (settings.on_remove === "delete" ? undefined : "is removed if it is empty"),
  },
  execution: { batch: pathBatch },
});

function readValues({
  facts,
  settings,
}: ReadRequest<DirectorySettings, DirectoryFacts>): PartialValues<DirectorySettings> {
  if (facts.kind === "dangling") return { differing: null, extra: null };
  return {
    ...observeMetadata(facts, settings),
    recurse: facts.differing?.length ? false : undefined,
    differing: settings.recurse === true ? (facts.differing ?? settings.differing ?? null) : null,
    extra: settings.purge === true ? (facts.extra ?? settings.extra ?? null) : null,
  };
}

function checkSettings({
  config: { recurse, purge, keep },
  isSet,
}: ValidateRequest<DirectorySettings>): Problems {
  const nothingSet = recurse === true && !isSet("owner") && !isSet("group") && !isSet("mode");
  // Only flag `keep` if it is already a list, because a value that is unknown until apply may turn out to be null.
  const keepsNothing = Array.isArray(keep) && purge === false && recurse === false;
  return [
    ...(nothingSet
      ? [
          errorDiagnostic(
            "recursion-without-attributes",
            "Missing owner, group or mode",
            'The setting "recurse" applies "owner", "group" and "mode" to the contents of the directory, but none of them is set. Set at least one of them, or remove "recurse".',
            { attribute: at("recurse") },
          ),
        ]
      : []),
    ...(keepsNothing
      ? [
          errorDiagnostic(
            "keep-without-purge",
            "Missing purge or recurse setting",
            'The setting "keep" only has an effect together with "purge" or "recurse". Set one of them to true, or remove "keep".',
            { attribute: at("keep") },
          ),
        ]
      : []),
  ];
}

function checkPlan(planned: PlannedDirectory, facts: DirectoryFacts): Problems {
  // No conflict check is needed on destroy. If a file or link has replaced the directory, it is simply left in place.
  if (planned.goes !== undefined) return facts.kind === "directory" ? warnAboutUnsafeEntry(facts) : [];
  if (facts.kind !== "directory")
    return [pathConflictWarning(`${planned.path} is ${describeNonDirectory(facts)}`)];
  return [
    ...warnAboutUnsafeEntry(facts),
    ...warnAboutPurge(planned, facts.extra ?? []),
    ...warnAboutRecursiveChange(planned, facts.differing ?? []),
    ...warnAboutLostPrivileges(planned, facts.privileged ?? []),
  ];
}

/** Returns the entries that a removal deletes, or else the entries that prevent it. */
function listRemovalEffects(
  { path, goes }: PlannedDirectory,
  facts: DirectoryFacts,
): SideEffects | undefined {
  if (goes === undefined || facts.kind === "dangling" || facts.extra === undefined) return undefined;
  if (!goes)
    return {
      text: [],
      removes: [],
      obstacles: facts.extra.map((name) => `${removeExtraSlashes(path)}/${name}`),
    };
  return { text: facts.extra.map((name) => `removes ${quoteIfNeeded(name)}`), removes: [] };
}

/** Returns the entries that an update has to change, if its only cause is a change in the paths of other steps. */
function listReleasedEntries(
  planned: PlannedDirectory,
  facts: DirectoryFacts,
  changes: ChangeContext["changes"],
): SideEffects | undefined {
  if (
    facts.kind !== "directory" ||
    changes.length === 0 ||
    changes.some(({ path }) => getRootName(path) !== "managed")
  )
    return undefined;
  if (hasUnknown(planned.managed) || planMetadataChange(planned, facts) !== undefined) return undefined;
  const names = [...(facts.extra ?? []), ...(facts.differing ?? [])];
  return {
    text: [],
    removes: [],
    pendingPaths: names.map((name) => `${removeExtraSlashes(planned.path)}/${name}`),
  };
}

function describeNonDirectory(facts: DirectoryFacts): string {
  if (facts.kind !== "dangling") return "not a directory";
  return facts.followed
    ? "a dangling symbolic link"
    : "a symbolic link, which is not followed unless you set follow = true";
}

function applyDirectory({
  desired,
  facts,
}: ApplyRequest<DirectorySettings, DirectoryFacts | null>): readonly Operation[] {
  const { path } = desired;
  if (facts === null) return [createDirectory(desired)];
  if (facts.kind !== "directory") return [refuse("create", `${path} is ${describeNonDirectory(facts)}`)];
  const { differing = [], extra = [] } = facts;
  const change = planMetadataChange(desired, facts);
  return [
    ...(desired.purge && extra.length > 0 ? [purgeContents(desired)] : []),
    // Change the contents before the directory itself. Otherwise the new owner could add files while the recursive
    // change is running.
    ...(desired.recurse === true && differing.length > 0 ? [setContents(desired)] : []),
    ...(change === undefined ? [] : [setDirectoryMetadata(desired, change)]),
  ];
}

const purgeContents = (desired: Desired<DirectorySettings>): Operation => ({
  do: "script",
  script: removeExtraEntries(desired),
  purpose: `remove unmanaged files from ${desired.path}`,
  dedicatedChannel: true,
});

const setContents = (desired: Desired<DirectorySettings>): Operation => ({
  do: "script",
  script: setMetadataRecursively(desired),
  purpose: `set the owner and mode of the contents of ${desired.path}`,
  dedicatedChannel: true,
});

/** Returns the operations that remove the directory. A file or link that has replaced the directory is kept. */
function removeDirectory({
  prior: { path, on_remove, ...metadata },
  facts,
  ownership,
}: DeleteRequest<DirectorySettings, DirectoryFacts | null>): readonly Operation[] {
  if (facts === null) return [];
  const purpose = `remove the directory ${path}`;
  if (facts.kind !== "directory" || facts.link)
    return [{ do: "script", script: reportKept, purpose, dedicatedChannel: false }];
  if (on_remove === "delete")
    return [
      {
        do: "script",
        script: removeWithContents(path, false, toDeclaredDirectory(metadata)),
        purpose,
        dedicatedChannel: true,
      },
    ];
  // Another step still needs the directory, and removes it later.
  if (isKeptDirectory(ownership, path)) return [];
  return [{ do: "script", script: removeIfEmpty(path), purpose, dedicatedChannel: false }];
}

/**
 * Returns a script that removes a directory if it is empty. A non-empty directory is kept and reported, without an
 * error.
 */
export const removeIfEmpty = (path: string): Script =>
  lines([
    sweepDirectory(path),
    enterParentDirectory(path, false),
    raw(
      `rmdir -- "./$c3x_name" 2>/dev/null || { [ -d "./$c3x_name" ] && [ -n "$(ls -A -- "./$c3x_name")" ] && printf ${keptResponse}; } || rmdir -- "./$c3x_name"`,
    ),
  ]);

const refuse = (verb: "create" | "remove", problem: string, cause?: FailureCause): Refusal => ({
  do: "refuse",
  code: "directory-change-blocked",
  dependsOn: ["inputs"],
  summary: `Cannot ${verb} the directory`,
  detail: describePathConflict(problem, cause),
});

/** Returns a drift message for each file or subdirectory that has the wrong owner, group or mode. */
const describeDiffering = (names: readonly string[] | string | null | undefined): readonly Difference[] =>
  describeEach(
    names,
    (name) => `The owner, group or mode of ${name} differs.`,
    "Some entries in the directory do not have the configured owner, group or mode.",
  ).map(({ text }) => (text.endsWith(".") ? { text, remedy: "It will be reset." } : { text }));

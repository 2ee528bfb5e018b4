/**
 * @module Builds the operations that copy a tree to a host and remove it. Each entry has the same operation as a
 * `file`, `directory` or `link` step. The core sends many such operations as one stream (see `TreeUploadPart`).
 */

import type { Ownership } from "../../framework/index.ts";
import {
  type DeleteRequest,
  definiteValue,
  describeKeptFiles,
  describeLostEdits,
  describePathConflict,
  enterDirectory,
  type FailureCause,
  forEachEntry,
  isCreated,
  isKeptDirectory,
  knownStrings,
  lines,
  listPathsWithin,
  makeLink,
  memoize,
  normalizeSlashes,
  type Operation,
  type OverrideTest,
  ownObject,
  type Planned,
  type PutOperation,
  parseMode,
  planMetadataChange,
  putContent,
  quickScript,
  type Refusal,
  raw,
  refuseSquatted,
  refuseUnsafeDeletion,
  removeExtraSlashes,
  reportKept,
  type Script,
  type ScriptOperation,
  type Stored,
  script,
  shouldFollowLink,
  type TreeUploadPart,
  toWriteOptions,
} from "../../framework/index.ts";
import { createDirectory, defaultDirectoryMode, setDirectoryMetadata } from "../directory/create.ts";
import { removeIfEmpty } from "../directory/directory.ts";
import { buildSearchScript } from "../directory/find-filters.ts";
import { toDeclaredDirectory } from "../directory/purge.ts";
import {
  createTreeExcludeMatcher,
  describeEntryDrift,
  getEntryType,
  listExtraEntries,
  omitUnmanaged,
} from "./compare.ts";
import type { TreeEntry } from "./entry.ts";
import type { TreeEntryFacts, TreeFacts } from "./facts.ts";
import { listParents, parseManifest } from "./manifest.ts";
import removeLeaves from "./remove-leaves.sh";
import type { TreeSettings } from "./schema.ts";

/**
 * The settings of a `tree` step. Values may be unknown, because the operations are also built during the plan to detect
 * errors early.
 */
type PlannedTreeSettings = Planned<TreeSettings>;

const getRootPath = ({ path }: PlannedTreeSettings): string => normalizeSlashes(path);

const refuse = (problem: string, cause?: FailureCause): Refusal => ({
  do: "refuse",
  code: "tree-change-blocked",
  dependsOn: ["inputs"],
  summary: "Cannot update the directory tree",
  detail: describePathConflict(problem, cause),
});

/** Returns the error to report when the destination directory on the host cannot be read. */
export const refuseUnreadable = (tree: PlannedTreeSettings, why: string, cause?: FailureCause): Refusal =>
  refuse(`${getRootPath(tree)} ${why}`, cause);

/** Returns the entries of an earlier manifest that a new one lacks or has with another type. Most hosts share both. */
const listObsoleteNames = memoize((old: ReadonlyMap<string, TreeEntry>) =>
  memoize((wanted: ReadonlyMap<string, TreeEntry>): readonly string[] => {
    const names: string[] = [];
    old.forEach(({ type }, name) => {
      if (type !== wanted.get(name)?.type && type !== "other") names.push(name);
    });
    return names;
  }),
);

/**
 * Returns the operations that update a tree. Obsolete entries are deleted last, so that a website keeps working during
 * the update.
 *
 * @param sharedNames the entries that other steps declare. They are kept even if the source no longer has them.
 */
export function updateTree(
  tree: PlannedTreeSettings,
  facts: TreeFacts | null,
  prior: Stored<TreeSettings> | undefined,
  sharedNames: readonly string[] = [],
): readonly Operation[] {
  // A null `files` attribute means that changes to the files are ignored, so there is nothing to update.
  if (tree.files === null) return [];
  const wanted = parseManifest(tree);
  if (facts === null)
    return [
      createDirectory({ ...tree, path: getRootPath(tree), mode: tree.directory_mode }),
      ...writeEntries(tree, () => undefined),
    ];
  const isExcluded = createTreeExcludeMatcher(tree);
  const obsolete = listObsoleteNames(parseManifest(prior ?? {}))(wanted).filter((name) => !isExcluded(name));
  const retyped = new Set(obsolete.filter((name) => wanted.has(name)));
  const isRetyped = (name: string) =>
    retyped.size > 0 && [name, ...listParents(name)].some((one) => retyped.has(one));
  const writes = writeEntries(
    tree,
    (name) => (isRetyped(name) ? undefined : facts.entries.get(name)),
    facts.isOverridden && exceptNewModes(facts.isOverridden, parseManifest(prior ?? {}), wanted),
  );
  const refusal = writes.find((operation) => operation.do === "refuse");
  if (refusal !== undefined) return [refusal];
  return [
    ...removeEntries(tree, obsolete.filter(isRetyped)),
    ...writes,
    ...removeEntries(
      tree,
      obsolete.filter((name) => !isRetyped(name) && !sharedNames.includes(name)),
    ),
    ...purge(
      tree,
      listExtraEntries(facts, tree).filter((name) => !isRetyped(String(name))),
    ),
  ];
}

/** A mode that has changed in the source is delivered, because an override such as `g+w` determines only some of its bits. */
const exceptNewModes =
  (isOverridden: OverrideTest, ...manifests: readonly ReadonlyMap<string, TreeEntry>[]): OverrideTest =>
  (name, property) => {
    const [before, after] = manifests
      .map((all) => all.get(name))
      .map((one) => (one && "bits" in one ? one.bits : undefined));
    const isNew = (property === "mode" || property === "acl") && before !== undefined && before !== after;
    return !isNew && isOverridden(name, property);
  };

/**
 * Returns the operations that create or update the missing and outdated entries. Those that can share a stream are
 * adjacent. Among them, directories come first, so that the files can otherwise be uploaded in parallel.
 */
function writeEntries(
  tree: PlannedTreeSettings,
  findExisting: (name: string) => TreeEntryFacts | undefined,
  isOverridden?: OverrideTest,
): readonly Operation[] {
  const destination = {
    root: getRootPath(tree),
    owner: definiteValue(tree.owner),
    group: definiteValue(tree.group),
  };
  const [inPlace, created, files]: [Operation[], Operation[], Operation[]] = [[], [], []];
  let refusal: Refusal | undefined;
  parseManifest(tree).forEach((entry, name) => {
    const found = findExisting(name);
    const operation = writeEntry(
      tree,
      destination,
      name,
      omitUnmanaged(name, entry, found, tree, isOverridden),
      found,
    );
    if (operation === undefined) return;
    if (operation.do === "refuse") refusal ??= operation;
    else if (operation.do === "put") files.push(operation);
    else (operation.treePart ? created : inPlace).push(operation);
  });
  return refusal === undefined ? [...inPlace, ...created, ...files] : [refusal];
}

function writeEntry(
  tree: PlannedTreeSettings,
  destination: TreeUploadPart["destination"],
  name: string,
  [entry, owners]: ReturnType<typeof omitUnmanaged>,
  found: TreeEntryFacts | undefined,
): PutOperation | ScriptOperation | Refusal | undefined {
  if (entry.type === "other") return undefined;
  const isUpToDate = found !== undefined && describeEntryDrift(entry, found, owners) === undefined;
  if (isUpToDate && !found.squatted) return undefined;
  const path = `${destination.root}/${name}`;
  // With `owner`, the file of another user is replaced.
  const squatted =
    entry.type === "file" && tree.owner !== null ? undefined : refuseSquatted(path, found, destination.owner);
  if (squatted !== undefined || isUpToDate) return squatted;
  const type = found && getEntryType(found);
  if (type === "other" || (type !== undefined && (type === "directory") !== (entry.type === "directory")))
    return refuse(
      `${path} is a ${type === "other" ? "special file" : type}, but the source has a ${entry.type} at that path`,
    );
  const asPart = (part: TreeUploadPart["entry"]) => ({ treePart: { destination, entry: part } });
  if (entry.type === "link")
    return {
      ...makeLink({ path, target: entry.target, directoryOwner: destination.owner }, type ?? "new"),
      changedPaths: [path],
      ...(type === undefined && asPart({ name, ...entry })),
    };
  const settings = { path, mode: entry.mode, owner: owners.owner, group: owners.group };
  if (entry.type === "directory")
    return found === undefined
      ? {
          ...createDirectory(settings, true),
          ...asPart({ name, type: "directory", mode: parseMode(entry.mode ?? defaultDirectoryMode) }),
        }
      : setDirectoryMetadata(settings, planMetadataChange(settings, found)!);
  const content = { localPath: `${definiteValue(tree.source)}/${name}`, sha256: entry.sha256 };
  const put = putContent(content, toWriteOptions(settings));
  const isNew = found === undefined;
  return {
    ...put,
    concurrent: true,
    isNew,
    // A stream gives all of its files the owners of the tree.
    ...(put.mode !== undefined &&
      owners === tree &&
      asPart({ name, type: "file", mode: put.mode, content, isNew })),
  };
}

/**
 * Returns a script that deletes the given relative paths without following links. Run it from the destination
 * directory. Non-empty directories are kept.
 */
function removeNames(names: readonly Buffer[]): Script {
  const innermostFirst = names.toSorted((a, b) => Buffer.compare(b, a));
  const octal = (name: Buffer) =>
    name
      .toString("latin1")
      .replace(/[^\w./-]/g, (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, "0")}`);
  return script`{
${lines(innermostFirst.map((name) => script`printf ${`./${octal(name)}\\000`}`))}
} | ${forEachEntry(raw(removeLeaves))}`;
}

function removeEntries(tree: PlannedTreeSettings, names: readonly string[]): readonly Operation[] {
  if (names.length === 0) return [];
  const remove = lines([
    enterDirectory(getRootPath(tree), shouldFollowLink(tree)),
    removeNames(names.map((name) => Buffer.from(name))),
  ]);
  return [
    {
      do: "script",
      script: remove,
      purpose: `remove copied files from ${getRootPath(tree)}`,
      dedicatedChannel: true,
      changedPaths: names.map((name) => `${getRootPath(tree)}/${name}`),
      releasesPaths: true,
    },
  ];
}

/** Returns the operation that deletes unmanaged files, along with any unmanaged directories that are left empty. */
function purge(tree: PlannedTreeSettings, leaves: readonly Buffer[]): readonly Operation[] {
  if (leaves.length === 0) return [];
  const wanted = parseManifest(tree);
  const managed = new Set(knownStrings(tree.managed).map(removeExtraSlashes));
  const parents = [...new Set(leaves.flatMap((name) => listParents(name.toString("latin1"))))]
    .map((name) => Buffer.from(name, "latin1"))
    .filter((name) => !wanted.has(String(name)) && !managed.has(`${getRootPath(tree)}/${name}`));
  const remove = lines([
    refuseUnsafeDeletion(toDeclaredDirectory({ owner: tree.owner, mode: tree.directory_mode })),
    removeNames([...leaves, ...parents]),
  ]);
  const purpose = `remove unmanaged files from ${getRootPath(tree)}`;
  const changedPaths = leaves.map((name) => `${getRootPath(tree)}/${name}`);
  return [
    {
      do: "script",
      script: buildSearchScript(tree, "purge", remove),
      purpose,
      dedicatedChannel: true,
      changedPaths,
    },
  ];
}

/**
 * Returns the operations that delete the copied files and directories. A path is kept if its type has changed, for
 * example from a file to a directory. A file whose content has changed is kept too, unless `on_remove` is `delete`.
 * A path that another step declares is always kept. The root directory is only deleted if Conn3x created it and it is empty.
 */
export function removeTree({
  prior,
  facts,
  ownership,
}: DeleteRequest<TreeSettings, TreeFacts | null>): readonly Operation[] {
  if (facts === null) return [];
  const root = getRootPath(prior);
  const sharedNames = new Set(listPathsWithin(ownership.kept, root));
  const copiedEntries = listOwnEntries(prior, ownership).filter(([name, { type }]) => {
    const existing = facts.entries.get(name);
    return existing !== undefined && getEntryType(existing) === type && !sharedNames.has(name);
  });
  const removeRoot: Operation = {
    do: "script",
    script: removeIfEmpty(root),
    purpose: `remove the directory ${root}`,
    dedicatedChannel: false,
  };
  const kept = new Set(prior.on_remove === "delete" ? [] : listModifiedFiles(prior, facts, ownership));
  const removable = copiedEntries.map(([name]) => name).filter((name) => !kept.has(name));
  const removals = removeEntries(prior, removable);
  if (removable.length < copiedEntries.length)
    return [...removals, quickScript(`keep the modified files in ${root}`, reportKept)];
  return [
    ...removals,
    ...(isCreated(ownership, ownObject) && !isKeptDirectory(ownership, root) ? [removeRoot] : []),
  ];
}

/** Returns the entries that a removal may delete. By default, an adopted tree keeps those that existed before. */
function listOwnEntries(
  prior: Stored<TreeSettings>,
  ownership: Ownership,
): readonly (readonly [string, TreeEntry])[] {
  const entries = [...parseManifest(prior)];
  if (prior.on_remove === "delete" || isCreated(ownership, ownObject)) return entries;
  const created = new Set(listPathsWithin(ownership.created, prior.path));
  return entries.filter(([name]) => [name, ...listParents(name)].some((one) => created.has(one)));
}

/** Returns the names of the copied files whose content has changed on the host. */
const listModifiedFiles = (
  prior: Stored<TreeSettings>,
  facts: TreeFacts,
  ownership: Ownership,
): readonly string[] =>
  listOwnEntries(prior, ownership).flatMap(([name, entry]) => {
    const existing = facts.entries.get(name);
    const isFile = entry.type === "file" && existing !== undefined && getEntryType(existing) === "file";
    return isFile && existing.sha256 !== entry.sha256 ? [name] : [];
  });

/** Implements `removal.describe` for {@link removeTree}. */
export function describeTreeRemoval({
  prior,
  facts,
  ownership,
}: Pick<DeleteRequest<TreeSettings, TreeFacts>, "prior" | "facts" | "ownership">): readonly string[] {
  const paths = listModifiedFiles(prior, facts, ownership).map((name) => `${getRootPath(prior)}/${name}`);
  return prior.on_remove === "delete" ? describeLostEdits(paths) : describeKeptFiles(paths);
}

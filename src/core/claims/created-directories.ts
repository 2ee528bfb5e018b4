/**
 * @module Removes the directories that Conn3x created, such as missing parents and mount points, with the last step
 * that needs them (G4).
 *
 * Host scripts report each directory that they create. Every instance records the reported directories that lead to its
 * own paths, including those that were created for another instance, so the order of removals does not matter.
 */
import { getHostIdentity } from "../../host/login/index.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
import { walkFunctions } from "../../host/shell/walk/safe-walk.ts";
import type { Session } from "../../host/ssh/index.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import { quickScript, type ScriptOperation } from "../../resources/framework/operation.ts";
import { removeExtraSlashes, withAncestors } from "../../values/host-path.ts";
import type { Value } from "../../values/value.ts";
import { canonicalId } from "../objects/object-identity.ts";
import { knownSetting, listOccupiedPaths } from "../objects/path-conflicts.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import type { DirectoryOrigin, DirectoryRecords } from "../stored/directory-records.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import removeLibrary from "./remove-directories.sh";

/** The resource type and host of an instance. */
export interface ProvenanceScope {
  readonly context: ProviderContext;
  readonly session: Session;
  readonly kind: AnyStepImplementation;
}

const getRegistry = ({ context, session }: ProvenanceScope) =>
  context.plannedChanges.directories(getHostIdentity(session));

const getObjectKey = ({ kind }: ProvenanceScope, object: Value): string =>
  `${kind.type} ${knownSetting(object, "id")}`;

/** Returns the configured and the resolved spelling of a path. Scripts report the resolved one. */
export function spell({ context, session }: ProvenanceScope, path: string): readonly string[] {
  const real = canonicalId(path, context.names.of(getHostIdentity(session)));
  return (real === path ? [path] : [path, real]).map(removeExtraSlashes);
}

/** Returns the paths that an object uses. With `facts`, it includes those that only the host can resolve. */
export function listPaths(
  scope: ProvenanceScope,
  object: Value,
  facts?: unknown,
  declared = listOccupiedPaths(scope.kind.schema, object),
): readonly string[] {
  const { otherPaths } = scope.kind.occupies;
  if (knownSetting(object, "state") === "absent") return [];
  const occupied = declared.filter(({ occupant }) => occupant?.fileType !== "absent");
  return [
    ...occupied.map(({ path }) => path),
    ...(otherPaths?.(toReadRequest(scope.kind, plainObject(object), facts)) ?? []),
  ].flatMap((path) => spell(scope, path));
}

/** Returns the spellings of the directory that an object fills, such as the directory of a checkout. */
const listOwnDirectories = (scope: ProvenanceScope, object: Value) =>
  listOccupiedPaths(scope.kind.schema, object)
    .filter(({ occupant }) => occupant?.fileType === "directory")
    .map(({ path, occupant }) => ({ spellings: spell(scope, path), fills: occupant?.fills === true }));

/** Makes the recorded directories of an instance available to the other instances of this run. */
export function shareDirectories(scope: ProvenanceScope, { directories }: PrivateData): void {
  const { created, existing } = getRegistry(scope);
  for (const [path, origin] of directories ?? []) (origin === "existing" ? existing : created).add(path);
}

/**
 * Protects the directories that an object needs until the object is removed.
 *
 * @param isReleased whether the object's step is removed, but the object stays. If the object still exists, its parents
 *   are not empty, so only the object itself needs protection.
 */
export function useDirectories(
  scope: ProvenanceScope,
  object: Value,
  { directories }: PrivateData,
  isReleased = false,
): void {
  // A stored object has no facts, so its records stand in for the paths that only the host can resolve.
  const recorded =
    isReleased || scope.kind.occupies.otherPaths === undefined ? [] : (directories?.keys() ?? []);
  const declared = listOccupiedPaths(scope.kind.schema, object);
  const paths = [...listPaths(scope, object, undefined, declared), ...recorded];
  if (paths.length === 0) return;
  const files = declared
    .filter(({ occupant }) => occupant?.fileType === "file" || occupant?.fileType === "link")
    .flatMap(({ path }) => spell(scope, path));
  getRegistry(scope).use(getObjectKey(scope, object), { paths, needsParents: !isReleased, files });
}

/** Returns an object's records, completed with the directories on its paths that were created for other instances. */
export function inheritDirectories(
  scope: ProvenanceScope,
  object: Value,
  facts: unknown,
  { directories }: PrivateData,
): DirectoryRecords {
  const { created, existing } = getRegistry(scope);
  const records = new Map(directories);
  if (created.size + existing.size === 0) return records;
  for (const path of listPaths(scope, object, facts)) {
    if (existing.has(path) && !records.has(path)) records.set(path, "existing");
    for (const directory of withAncestors(path))
      if (created.has(directory) && !records.has(directory)) records.set(directory, "inherited");
  }
  return records;
}

/**
 * Returns the records of an object whose operations have run, and registers them for the rest of the run.
 *
 * @param isFresh whether this apply created the object, rather than adopting or completing it
 */
export function recordCreatedDirectories(
  scope: ProvenanceScope,
  { object, facts, isFresh }: { readonly object: Value; readonly facts: unknown; readonly isFresh: boolean },
  data: PrivateData,
): PrivateData {
  const reported = scope.session.createdDirectories;
  if (reported === undefined) return data;
  const directories = new Map(inheritDirectories(scope, object, facts, data));
  if (reported.size > 0)
    for (const directory of listPaths(scope, object, facts).flatMap(withAncestors))
      if (reported.delete(directory)) directories.set(directory, "created");
  for (const { spellings, fills } of isFresh ? listOwnDirectories(scope, object) : [])
    if (fills && !spellings.some((path) => directories.has(path)))
      directories.set(spellings.at(-1)!, "existing");
  const recorded = { ...data, directories };
  shareDirectories(scope, recorded);
  useDirectories(scope, object, recorded);
  return recorded;
}

/** Checks whether Conn3x created the directory that a `directory` step adopts, as the parent of another object. */
export const isCreatedDirectory = (scope: ProvenanceScope, path: string): boolean =>
  scope.context.engine === "embedded" &&
  spell(scope, path).some((one) => getRegistry(scope).created.has(one));

/**
 * Checks whether a directory with this origin may be removed. An inherited directory may belong to an instance that the
 * provider has not seen.
 */
const isRemovable = ({ context }: ProvenanceScope, origin: DirectoryOrigin): boolean =>
  origin === "created" || (origin === "inherited" && context.engine === "embedded");

/** Ends the protection of the directories of an object that is about to be removed. */
export const releaseDirectories = (scope: ProvenanceScope, object: Value): void =>
  getRegistry(scope).release(getObjectKey(scope, object));

/** Checks whether the directory at an object's path must stay, because it existed before or is still in use. */
export function keepsOwnDirectory(
  scope: ProvenanceScope,
  object: Value,
  { directories }: PrivateData,
): boolean {
  const registry = getRegistry(scope);
  // An instance below the directory takes over its removal only if inherited directories are removable.
  const isInUse = (path: string) =>
    scope.context.engine === "embedded" && registry.created.has(path)
      ? registry.isNeeded(path)
      : registry.isDeclared(path);
  return listOwnDirectories(scope, object).some(({ spellings }) =>
    spellings.some((path) => directories?.get(path) === "existing" || isInUse(path)),
  );
}

/** Returns the operation that removes the directories of a removed object that no other instance needs, if there are any. */
export function removeUnusedDirectories(
  scope: ProvenanceScope,
  object: Value,
  data: PrivateData,
): ScriptOperation | undefined {
  const unused = [...inheritDirectories(scope, object, undefined, data)]
    .filter(([path, origin]) => isRemovable(scope, origin) && !getRegistry(scope).isNeeded(path))
    .map(([path]) => path)
    .sort((a, b) => b.length - a.length);
  if (unused.length === 0) return undefined;
  const remove = script`for directory in ${unused}; do c3x_remove_directory "$directory"; done`;
  return quickScript(
    "remove the empty parent directories",
    lines([walkFunctions, raw(removeLibrary), remove]),
  );
}

/**
 * @module Removes the directories that Conn3x created, such as missing parents and mount points, with the last step that
 * needs them (G4). No kind reads the parents of its paths, so the host's scripts report each directory that they create.
 */

import { getSshBlock } from "../../host/login/index.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
import { walkFunctions } from "../../host/shell/walk/safe-walk.ts";
import type { Claim } from "../../model/claim.ts";
import {
  directoryKey,
  inheritedDirectoryKey,
  listDirectories,
  listOwnDirectories,
  ownObject,
} from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import {
  getKeyPath,
  getProperty,
  includesKey,
  isPathKey,
  isSameKey,
  pathKey,
  propertyKey,
  uniqueKeys,
} from "../../model/key.ts";
import { findDirectoryUsers } from "../../model/ownership.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { ScriptOperation } from "../../resources/framework/operation.ts";
import { quickScript } from "../../resources/framework/operation.ts";
import { withAncestors } from "../../values/host-path.ts";
import type { Value } from "../../values/value-representation.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import type { ProviderContext } from "../provider-context.ts";
import { findSession } from "../provider-context.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import type { HostOwners, Owner } from "./host-owners.ts";
import removeLibrary from "./remove-directories.sh";
import type { StepScope } from "./step-scope.ts";
import { getHostRecord, getOwners, listClaimsOnHost } from "./step-scope.ts";

/** Returns the claims on the files and directories that a step uses, apart from the entries that it delivers. */
export const selectPathClaims = (claims: readonly Claim[]): readonly Claim[] =>
  claims.filter(({ key, role }) => isPathKey(key) && role !== "forbids" && role !== "delivers");

/** Returns the paths that a step uses, and all directories above them. */
export const listPathsAndParents = (claims: readonly Claim[]): readonly string[] =>
  selectPathClaims(claims).flatMap(({ key }) => withAncestors(getKeyPath(key)!));

/** Returns the file type that a step requires at a path, if any. */
export const findFileType = (claims: readonly Claim[], path: Key): string | undefined =>
  claims.find(({ key }) => isSameKey(key, propertyKey(path, "type")))?.value;

/**
 * Returns the directories on a step's paths that Conn3x created for other steps.
 *
 * @param inheritsObject whether the step takes over a created object, whose directory then counts as its own
 */
export function inheritDirectories(
  scope: StepScope,
  claims: readonly Claim[],
  inheritsObject = false,
): readonly Key[] {
  const own = selectPathClaims(inheritsObject ? claims : []).map(({ key }) => getKeyPath(key));
  const { createdDirectories } = getHostRecord(scope);
  return listPathsAndParents(claims)
    .filter((path) => createdDirectories.has(path))
    .map((path) => (own.includes(path) ? directoryKey(path) : inheritedDirectoryKey(path)));
}

/**
 * Returns the created directories on the paths of a step that has just finished. The first step that finishes takes a
 * reported directory as its own, and the steps that ran concurrently inherit it.
 */
export function takeReportedDirectories(scope: DecodedStep): readonly Key[] {
  const reported = scope.session.createdDirectories;
  if (!reported?.size && getHostRecord(scope).createdDirectories.size === 0) return [];
  const claims = scope.listClaims();
  const own = listPathsAndParents(claims).filter((path) => reported?.delete(path));
  return [...own.map(directoryKey), ...inheritDirectories(scope, claims)];
}

/**
 * Adds the inherited directories to the private data of a planned create. Their only other record may be gone by the
 * time of the apply, for example if the object was deleted manually and is now created again.
 */
export function planInheritedDirectories(
  context: ProviderContext,
  kind: Kind,
  planned: Value,
  bytes: Uint8Array,
): Uint8Array {
  const session = findSession(context, getSshBlock(planned));
  if (kind.role === "action" || session === undefined) return bytes;
  const scope = { context, session, kind };
  if (getHostRecord(scope).createdDirectories.size === 0) return bytes;
  const inherited = inheritDirectories(scope, listClaimsOnHost(scope, planned));
  return updatePrivate(kind.schema, bytes, {
    created: uniqueKeys([...decodePrivate(kind.schema, bytes).created, ...inherited]),
  });
}

/** Returns the instances of this apply that have created the directory of a step, but only as a parent of their own path. */
export const findParentCreators = (step: DecodedStep): readonly { path: string; object: Value }[] =>
  listDirectories(step.listClaims().map(({ key }) => key)).flatMap((path) =>
    getHostRecord(step)
      .instances.filter(
        ({ stage, data }) => stage === "applied" && includesKey(data.created, directoryKey(path)),
      )
      .filter(
        ({ kind, planned }) => !findFileType(listClaimsOnHost({ ...step, kind }, planned), pathKey(path)),
      )
      .map(({ planned }) => ({ path, object: planned })),
  );

/** Checks whether Conn3x created a directory only as the parent of another path, and no step declares its properties. */
export function isImplicitDirectory(scope: StepScope, path: string): boolean {
  if (!getHostRecord(scope).createdDirectories.has(path)) return false;
  const declarations = getOwners(scope).model.at(pathKey(path));
  return declarations.every(({ claim }) => getProperty(claim.key) === undefined || claim.role === "needs");
}

/** Leaves the directories of a deleted object to the steps that have inherited them, which may be deleted later. */
export function releaseDirectories(scope: StepScope, object: Value, { created }: PrivateData): void {
  const keys = [...created, ...listClaimsOnHost(scope, object).map(({ key }) => key)];
  for (const path of listOwnDirectories(keys)) getHostRecord(scope).releasedDirectories.add(path);
}

/** Only the embedded engine shows the provider every step that may still need an inherited directory. */
const listRemovableDirectories = (scope: StepScope, created: readonly Key[]): readonly string[] =>
  listDirectories(created).filter(
    (path) =>
      scope.context.engine === "embedded" ||
      includesKey(created, directoryKey(path)) ||
      getHostRecord(scope).releasedDirectories.has(path),
  );

/** Returns the steps that need a directory for a path in it. A path that exists keeps its parents anyway. */
const findUsersBelow = ({ model }: HostOwners, directory: Key): readonly Owner[] =>
  model
    .below(directory)
    .flatMap(({ step, claim }) =>
      isPathKey(claim.key) && claim.role !== "forbids" && step.status !== "abandoned" ? step : [],
    );

/** Returns the directories of a removed object that must stay, because they existed before it or are still in use. */
export function listKeptDirectories(
  scope: StepScope,
  claims: readonly Claim[],
  created: readonly Key[],
  ignored: ReadonlySet<Owner>,
): readonly Key[] {
  const owners = getOwners(scope);
  const own = selectPathClaims(claims)
    .map(({ key }) => key)
    .filter((key) => findFileType(claims, key) === "directory");
  const names = own.map((key) => directoryKey(getKeyPath(key)!));
  const isCreatedDirectory = own.some((key) =>
    listRemovableDirectories(scope, created).includes(getKeyPath(key)!),
  );
  const wasOnlyFilled =
    !isCreatedDirectory && includesKey(created, ownObject) && claims.some(({ role }) => role === "delivers");
  // A step below the directory can only take over its removal if it inherits the directory.
  const passesOn = isCreatedDirectory && scope.context.engine === "embedded";
  const users = own.flatMap((key) => [
    ...findDirectoryUsers(owners.model, key),
    ...(passesOn ? findUsersBelow(owners, key) : []),
  ]);
  return wasOnlyFilled || users.some((user) => !ignored.has(user)) ? names : [];
}

/** Returns the operation that removes the created directories of a deleted object that no step needs, if there are any. */
export function removeUnusedDirectories(
  scope: StepScope,
  object: Value,
  { created }: PrivateData,
): ScriptOperation | undefined {
  const owners = getOwners(scope);
  const isUnused = (key: Key) =>
    findDirectoryUsers(owners.model, key).length === 0 && findUsersBelow(owners, key).length === 0;
  const unused = listRemovableDirectories(scope, [
    ...created,
    ...inheritDirectories(scope, listClaimsOnHost(scope, object)),
  ])
    .filter((path) => isUnused(pathKey(path)))
    .sort((a, b) => b.length - a.length);
  if (unused.length === 0) return undefined;
  const remove = script`for directory in ${unused}; do c3x_remove_directory "$directory"; done`;
  return quickScript(
    "remove the empty parent directories",
    lines([walkFunctions, raw(removeLibrary), remove]),
  );
}

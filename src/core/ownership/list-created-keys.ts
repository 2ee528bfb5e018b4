/** @module Determines which keys Conn3x will have created for a step, from the facts that were read before its apply. */

import type { Claim } from "../../model/claim.ts";
import { getConfiguredKey } from "../../model/claim.ts";
import {
  handedOverKey,
  isDirectoryKey,
  listMissingKeys,
  ownObject,
  selectParts,
  selectUnclaimed,
} from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import { getKeyPath, includesKey, isPathKey, pathKey, subtractKeys, uniqueKeys } from "../../model/key.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import { claimIfMissing } from "../../resources/framework/ownership.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { buildApplyOperations } from "../../resources/framework/step-lifecycle.ts";
import { continuesOwnObject } from "../apply/converge.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import type { StartedStep } from "../apply/started-step.ts";
import { setsPermissions } from "../later-edits/edit-step.ts";
import { getEditKey } from "../later-edits/get-deliveries.ts";
import { countsAsExisting, isReplica } from "../read/step-facts.ts";
import { listRemovalMarkers } from "../restore/index.ts";
import { createdObject, lastApplied } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { findParentCreators, inheritDirectories, selectPathClaims } from "./created-directories.ts";
import { findTwins, getUpdateOwnership, leavesPriorObject } from "./get-ownership.ts";
import { getOwnerRevision } from "./host-owners.ts";
import { findRecordedOrigins } from "./origin-records.ts";
import { getHostRecord, getOwners, listClaimsOnHost } from "./step-scope.ts";

/**
 * Returns the list to store once a create or an update has succeeded: the keys that are missing now, and those that the
 * step still claims among its own and other steps' lists. It lacks the directories that the operations will report.
 */
export function listCreatedKeys(work: StartedStep): readonly Key[] {
  const { kind, request, desired, data } = work;
  const found = getHostRecord(work).deliveries?.original.get(getEditKey(kind, desired)) ?? work.found;
  const facts = getFacts(found);
  const exists = countsAsExisting(kind, found, desired);
  if (work.recreate) {
    const missing = uniqueKeys(listMissingKeys(work.listClaims(facts, !exists)));
    return exists ? missing : [ownObject, ...missing];
  }

  const recorded = findRecordedOrigins(work, () => work.listClaims(facts, true)).keys;
  const isNew = work.isCreate || startsNewObject(work, found);
  // A kind may adopt something that it would not have created, such as a link that has replaced its directory.
  const mayInherit = isNew && exists && facts !== undefined && countsAsExisting(kind, found, desired, true);
  const inherits =
    mayInherit && (includesKey(recorded, ownObject) || inheritsObject(work, work.listClaims(facts, true)));
  const isCopied = facts !== undefined && isReplica(kind, facts, desired);
  const isOwn = isNew ? !exists || inherits || isCopied || continuesOwnObject(work) : createdObject(data);
  const claims = work.listClaims(facts, isOwn);
  const directories = data.created.filter(isDirectoryKey);
  const others = subtractKeys(data.created, [ownObject, ...directories]);
  const released = facts === undefined ? [] : selectUnclaimed(claims, others);
  // The apply may fail before the step that takes over a part has recorded it.
  const handedOver = released.length === 0 ? [] : getUpdateOwnership(work, { ...request, data, facts }).kept;
  return uniqueKeys([
    ...(isOwn ? [ownObject] : []),
    ...subtractKeys(others, released),
    ...released.filter((key) => includesKey(handedOver, key)).map(handedOverKey),
    ...listMissingKeys(claims),
    ...inheritKeys(work, claims, isOwn),
    ...subtractKeys(recorded, [ownObject]),
    ...directories,
    ...inheritDirectories(work, claims, inherits),
  ]);
}

/** Under OpenTofu and Terraform on their own, an object stays with its creator until that instance is destroyed. */
function inheritsObject(work: DecodedStep, claims: readonly Claim[]): boolean {
  if (listRemovalMarkers(work, work.request.planned).length > 0) return true;
  if (claims.some(({ key }) => getHostRecord(work).successors.has(key[0]!))) return true;
  const { created } = getOwners(work);
  if (work.context.engine !== "standalone" && created.hasObject(claims)) return true;
  // The creator of a parent gives it up. See `takeOverDirectory`.
  if (work.context.engine === "standalone" && findParentCreators(work).length > 0) return true;
  // The file or directory of a delivering step may exist only because one of its later edits created it.
  const isCreatedRoot = (file: string) =>
    selectPathClaims(claims)
      .map(({ key }) => getKeyPath(key)!)
      .some((root) => root === file || getHostRecord(work).createdDirectories.has(root));
  return parseLaterEdits(work.desired.later_edits).some(
    (edit) =>
      !setsPermissions(edit) &&
      created.has(claimIfMissing(pathKey(edit.path), true, "later_edits")) &&
      isCreatedRoot(edit.path),
  );
}

/** Returns the existing keys of a step that Conn3x created for another step, or may have. */
function inheritKeys(work: DecodedStep, claims: readonly Claim[], isOwn: boolean): readonly Key[] {
  const { context, request } = work;
  // A step deletes nothing that it merely needs, except for a file that it leaves empty.
  const existing = claims.filter(({ exists, role, key }) => exists && (role !== "needs" || isPathKey(key)));
  if (existing.length === 0) return [];
  const { created } = getOwners(work);
  const inherited = existing.filter((claim) => created.has(claim)).map(getConfiguredKey);
  if (context.engine === "embedded") return inherited;
  const parts = selectParts(claims, existing.map(getConfiguredKey));
  if (work.isCreate) {
    const isCopy = [...findTwins(work, claims)].some(
      ({ revision, status }) =>
        revision !== undefined && revision !== getOwnerRevision(request.prior) && status !== "leaving",
    );
    return context.engine === "standalone" && isCopy ? subtractKeys(inherited, parts) : inherited;
  }
  // A process that only applies a plan may not have seen the step that a part comes from. An SSH key must stay revocable.
  const hasUnknownOrigins = isOwn && !getHostRecord(work).wasRefreshed;
  if (!hasUnknownOrigins) return inherited;
  return [...inherited, ...selectUnclaimed(listClaimsOnHost(work, request.prior), parts)];
}

/**
 * Checks whether the recorded origin does not describe the object of an update. That is the case if the step leaves its
 * object to another one, if it kept the object absent, if its entry in a file has disappeared since the refresh, if it
 * moves to an existing entry, or if a new mount hides it.
 */
function startsNewObject(
  { kind, desired, request, data, plannedData }: DecodedStep,
  found: ReadResult<unknown>,
): boolean {
  if (plannedData.cover !== undefined) return true;
  // An interrupted update may have created the new object itself.
  if (leavesPriorObject(kind, request) && data.unsettled !== true) return true;
  const prior = plainObject(lastApplied(request.prior, data));
  if (desired.on_remove === undefined || isDeclaredAbsent(desired)) return false;
  if (isDeclaredAbsent(prior)) return true;
  // Other kinds may read different facts with the new settings, so an adopted object could appear to be missing.
  if (kind.occupies.editedFile === undefined) return false;
  if (!countsAsExisting(kind, found, desired)) return !countsAsExisting(kind, found, prior);
  // If the only work is to remove the previous entry, the desired entry is a different one.
  return (
    formatId(kind, prior) !== formatId(kind, desired) &&
    buildApplyOperations(kind, { object: desired, found }).length === 0 &&
    buildApplyOperations(kind, { object: desired, found, prior }).length > 0
  );
}

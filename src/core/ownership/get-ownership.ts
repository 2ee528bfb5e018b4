/**
 * @module Applies `release` to the instances that the provider has seen. That covers what the review of the plan cannot
 * know: the progress of the apply, and any run of OpenTofu or Terraform on their own.
 */

import { type Claim, isIdClaim } from "../../model/claim.ts";
import { ownObject } from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import { includesKey, uniqueKeys } from "../../model/key.ts";
import { release, selectOwningClaims } from "../../model/ownership.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Ownership } from "../../resources/framework/ownership.ts";
import { once } from "../../values/memoize.ts";
import type { Value } from "../../values/value-representation.ts";
import type { ApplyRequest } from "../provider.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { listKeptDirectories } from "./created-directories.ts";
import { changesId } from "./declared-objects.ts";
import type { Owner } from "./host-owners.ts";
import { getOwnerRevision } from "./host-owners.ts";
import { listOwnerClaims } from "./owner-claims.ts";
import type { StepScope } from "./step-scope.ts";
import { getOwners, listClaimsOnHost } from "./step-scope.ts";

/** The stored object of a change. `kept` is the verdict of the plan, if there is one. */
interface StoredObject extends Pick<ApplyRequest, "prior" | "kept"> {
  readonly data: PrivateData;
  readonly facts?: unknown;
}

/** Returns the ownership for a kind's `apply` hook. Most kinds never read the kept keys, so they are found on demand. */
export const getUpdateOwnership = (scope: StepScope, stored: StoredObject): Ownership =>
  buildOwnership(scope, stored, (claims) => listKeptParts(scope, stored.prior, claims, new Set()));

/**
 * Checks whether an update moves its step to another object, and leaves the previous one to another step. A list stays
 * the same object when its ID changes, and hands over its parts one by one.
 */
export const leavesPriorObject = (
  kind: StepKind,
  { kept = [], prior, planned }: Pick<ApplyRequest, "kept" | "prior" | "planned">,
): boolean =>
  includesKey(kept, ownObject) &&
  changesId({ before: prior, after: planned }) &&
  !listOwnerClaims(kind, prior).some(({ owns }) => owns === "parts");

/** Returns the ownership for a kind's `delete` and `removal` hooks. */
export const getRemovalOwnership = (scope: StepScope, stored: StoredObject): Ownership =>
  buildOwnership(scope, stored, (claims) => {
    // The plan keeps a whole object for such a step. If it has not, the step is a replacement, or the removal is intended.
    const twins = findTwins(scope, claims);
    return [
      ...listKeptParts(scope, stored.prior, claims, twins),
      ...listKeptDirectories(scope, claims, stored.data.created, twins),
    ];
  });

function buildOwnership(
  scope: StepScope,
  { prior, kept = [], data, facts }: StoredObject,
  findKept: (claims: readonly Claim[]) => readonly Key[],
): Ownership {
  const getKept = once(() =>
    uniqueKeys([
      ...kept,
      ...(data.kept ?? []),
      ...findKept(listClaimsOnHost(scope, prior, { facts, wasCreated: true })),
    ]),
  );
  return {
    created: data.created,
    keepsAccess: data.removalCause === "released",
    get kept() {
      return getKept();
    },
  };
}

function listKeptParts(
  scope: StepScope,
  prior: Value,
  claims: readonly Claim[],
  ignored: ReadonlySet<Owner>,
): readonly Key[] {
  if (!claims.some(({ owns }) => owns === "parts")) return [];
  const ownRevision = getOwnerRevision(prior);
  const counts = (owner: Owner) =>
    (owner.status === "declared" || owner.status === "written") &&
    owner.revision !== ownRevision &&
    !ignored.has(owner);
  return release(getOwners(scope).model, selectOwningClaims(claims), { counts }).kept.map(({ key }) => key);
}

/** Returns the members of the host's model that have the ID of an object, including the object itself. */
export function findTwins(scope: StepScope, claims: readonly Claim[]): ReadonlySet<Owner> {
  const { model } = getOwners(scope);
  const found = claims.filter(isIdClaim).flatMap(({ key }) => model.at(key));
  return new Set(found.flatMap(({ step, claim }) => (claim.identifies ? step : [])));
}

/** Checks whether another instance, or the replacement of this one, has applied a stored object during this run. */
export function isWrittenByAnother(scope: StepScope, prior: Value): boolean {
  const names = listClaimsOnHost(scope, prior).filter(isIdClaim);
  const counts = ({ status, revision }: Owner) =>
    status === "written" && revision !== getOwnerRevision(prior);
  return release(getOwners(scope).model, names, { counts }).successor !== undefined;
}

/** Returns the ownership that a forecast assumes, because it cannot know yet what the rest of the plan keeps. */
export const getStoredOwnership = ({ created, kept = [], removalCause }: PrivateData): Ownership => ({
  created,
  kept,
  keepsAccess: removalCause === "released",
});

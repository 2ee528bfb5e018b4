/** @module Compares the grants that a removed step declared in files with those of the other changes of a plan. */

import { includesKey, type Key } from "../../model/key.ts";
import { createGrantMatcher, getGrantKey, kinds } from "../../resources/index.ts";
import { removesObject } from "../objects/object-removal.ts";
import type { DeclaredObjects } from "../ownership/declared-objects.ts";
import { listGrantFiles, mayHaveGrant } from "../revocation/grant-files.ts";
import { findKeptGrants } from "../revocation/kept-grants.ts";
import { decodePrivate, lastApplied, noPrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { Change } from "./change.ts";

interface SharedGrants {
  /** The entries of `Ownership.kept` for the grants that other steps declare. */
  readonly kept: readonly Key[];
  /** Whether the core must revoke a grant that no other step declares. */
  readonly hasUnshared: boolean;
  /** Whether the kind's own revocation ends no access, because other steps declare every grant. */
  readonly keepsAccess: boolean;
}

const nothingShared: SharedGrants = { kept: [], hasUnshared: false, keepsAccess: false };

/** Returns the grants that a change must leave on its host. */
export function shareGrants(change: Change, declared: DeclaredObjects): SharedGrants {
  const { type, before, priorPrivate, priorRealNames: realNames, decision } = change;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || decision.keeps !== undefined || removesObject(change) === "no")
    return nothingShared;
  const data = priorPrivate === undefined ? noPrivateData : decodePrivate(kind.schema, priorPrivate);
  const files = listGrantFiles(kind, plainObject(lastApplied(before, data)), { realNames }).filter(
    mayHaveGrant,
  );
  if (files.length === 0) return nothingShared;
  // A kind that revokes access itself has claims for the comparison with its own steps.
  const revokesItself = kind.removal?.revokes !== undefined;
  // The planned object of a step with an unknown `when` is the one that may be removed.
  const isItself = (other: Change) =>
    other.subject.address === change.subject.address && decision.action !== "replace";
  const remaining = declared
    .listOnSameHost(change)
    .filter((other) => !isItself(other) && !(revokesItself && other.type === type))
    .map((other) => ({
      type: other.type,
      planned: other.after,
      realNames: other.realNames,
      addSecrets: other.addSecrets,
    }));
  const kept = findKeptGrants(files, realNames, remaining);
  const isKept = createGrantMatcher(kept);
  const grants = files
    .flatMap(({ statements = [] }) => statements)
    .filter(({ grant }) => grant !== undefined);
  const areAllKept = grants.every(isKept);
  // A file whose content is not known yet spares every grant, but may not declare them.
  const areAllKnown = files.every(
    ({ path, statements }) => statements !== undefined && !includesKey(kept, getGrantKey(path)),
  );
  return {
    kept,
    hasUnshared: !revokesItself && !areAllKept,
    keepsAccess: revokesItself && areAllKept && areAllKnown,
  };
}

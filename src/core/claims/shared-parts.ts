/** @module Determines which parts of their previous objects the changes of a plan must keep for other steps (G4). */
import { type ClaimKey, type SharedParts, serializeClaimKey } from "../../resources/framework/claim.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { kinds } from "../../resources/index.ts";
import { upToDate } from "../../revision/forecast.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { changeDeletesData } from "../objects/data-loss-warning.ts";
import { findRetentions, type ManagedObject } from "../objects/object-claims.ts";
import { possibleIdentities } from "../objects/object-identity.ts";
import { type PlannedObjectChange, removesObject } from "../objects/object-removal.ts";
import { listOccupiedPaths } from "../objects/path-conflicts.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { listObjectClaims } from "./old-claims.ts";
import { indexDeclaredClaims } from "./shared-claims.ts";
import { indexDeclaredEntries } from "./shared-entries.ts";
import { createSharedPathFinder } from "./shared-paths.ts";

/** The parts that one change keeps. */
export interface KeptParts {
  readonly shared: SharedParts;
  /** The address of an instance that declares the whole previous object of an update. */
  readonly retainedBy: string | undefined;
  /** Whether other instances declare everything that an update gives up. */
  readonly keepsAll: boolean;
  /** The location of the data that the change keeps because other instances declare a path in it. */
  readonly keptData?: string;
}

/** Returns what an update gives up: its previous object, or the parts that it no longer claims, such as a group membership. */
export function getReleasedParts(
  kind: AnyStepImplementation,
  [before, after]: readonly [PlainObject, PlainObject],
  realNames: RealNames | undefined,
): SharedParts {
  if (before.id !== after.id) return { isWhole: true, keys: [] };
  const claims = (object: PlainObject) => listObjectClaims(kind, object, realNames);
  const remaining = new Set(claims(after).map(({ key }) => serializeClaimKey(key)));
  const keys = claims(before).flatMap(({ key, value }) =>
    typeof value === "string" && !remaining.has(serializeClaimKey(key)) ? [key] : [],
  );
  return { isWhole: false, keys };
}

/** Checks whether an update keeps its object, and gives up only parts that are among the shared keys. */
function releasesOnly(
  keys: readonly ClaimKey[],
  stored: ManagedObject,
  change: PlannedObjectChange,
): boolean {
  const kind = kinds.get(change.type);
  if (kind?.role !== "step" || removesObject(change) !== "no" || changesId(change)) return false;
  const shared = new Set(keys.map(serializeClaimKey));
  const released = getReleasedParts(
    kind,
    [plainObject(change.before), plainObject(change.after)],
    stored.realNames,
  );
  return released.keys.every((key) => shared.has(serializeClaimKey(key)));
}

/** Checks whether an update may replace the step's object with another one, such as a rule for another port. */
const changesId = (change: PlannedObjectChange): boolean =>
  removesObject(change) !== "yes" &&
  getFields(change.before)!.get("id")?.data !== getFields(change.after)!.get("id")?.data;

const deliversDirectory = ({ schema, delivery }: AnyStepImplementation, object: Value): boolean =>
  delivery !== undefined &&
  listOccupiedPaths(schema, object).some(({ occupant }) => occupant?.fileType === "directory");

/** Checks whether a change can delete data, or some of the files that its step has delivered to a directory. */
export function mayDeleteContents(change: PlannedObjectChange): boolean {
  const { type, decision, before } = change;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || decision.action === "none" || isNull(before)) return false;
  return changeDeletesData(change) || deliversDirectory(kind, before);
}

/** Checks whether a change can give up an object or a claim that it had before. */
function canRelease(change: PlannedObjectChange): boolean {
  const { type, decision, before } = change;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || decision.action === "none" || isNull(before) || wasSkipped(getFields(before)))
    return false;
  return (
    listObjectClaims(kind, plainObject(before), undefined).length > 0 ||
    deliversDirectory(kind, before) ||
    changesId(change)
  );
}

/**
 * Finds the changes whose previous object is wholly or partly declared by other instances. `findRetentions` covers the
 * removals that keep their whole object.
 *
 * @param describe returns a change in the engine-independent form, and a function that returns its stored object
 * @param listDeclared returns the planned objects, including unchanged ones
 * @param unselected the objects of the instances that a partial run excludes. Only their paths are kept.
 */
export function findKeptParts<C>(
  changes: readonly C[],
  describe: (change: C) => PlannedObjectChange & { readonly getStored: () => ManagedObject },
  listDeclared: () => readonly ManagedObject[],
  unselected: readonly ManagedObject[] = [],
): ReadonlyMap<C, KeptParts> {
  const releasing = changes.flatMap((change) => {
    const described = describe(change);
    return canRelease(described)
      ? [{ change, described, stored: described.getStored(), isMove: changesId(described) }]
      : [];
  });
  if (releasing.length === 0) return new Map();
  const declared = listDeclared();
  const byAddress = new Map(declared.map((object) => [object.address, object]));
  const moved = releasing.flatMap(({ stored, isMove }) =>
    isMove && !overlaps(stored, byAddress.get(stored.address)) ? [stored] : [],
  );
  const retentions = moved.length === 0 ? [] : findRetentions(moved, declared);
  const holders = new Map(moved.map((stored, i) => [stored, retentions[i]]));
  const indexes = [indexDeclaredClaims(declared), indexDeclaredEntries(declared)];
  const findSharedPaths = createSharedPathFinder([...declared, ...unselected]);
  return new Map(
    releasing.flatMap(({ change, described, stored }) => {
      const holder = holders.get(stored);
      const retainedBy = holder?.keeps === "shared" ? holder.retainedBy : undefined;
      const keys = indexes.flatMap((index) => index.listSharedKeys(stored));
      const { keys: paths, keptData } = findSharedPaths(stored, described);
      const shared = { isWhole: retainedBy !== undefined, keys: [...keys, ...paths] };
      if (!shared.isWhole && shared.keys.length === 0) return [];
      const keepsAll = shared.isWhole || (keys.length > 0 && releasesOnly(keys, stored, described));
      return [[change, { shared, retainedBy, keepsAll, ...(keptData && { keptData }) }] as const];
    }),
  );
}

/** Checks whether a step still manages one of its previous objects, as it does after a list of packages grows. */
const overlaps = (stored: ManagedObject, planned: ManagedObject | undefined): boolean =>
  planned !== undefined &&
  possibleIdentities(planned).some((name) => possibleIdentities(stored).includes(name));

/**
 * Adjusts a change that leaves its previous object, its data, or all the parts that it gives up, to other steps. File diffs
 * and side effects are dropped if they show a removal that does not happen.
 */
export function withKeptParts(decision: Decision, kept: KeptParts | undefined): Decision {
  if (kept?.keptData !== undefined && decision.keeps === undefined)
    return {
      ...decision,
      keepsData: true,
      besides: [`keeps ${kept.keptData}, because another step manages a path in it`],
    };
  if (!kept?.keepsAll) return decision;
  const { fileDiffs: _diffs, ...withoutDiffs } = decision;
  if (decision.forecast?.outcome !== "up_to_date_if_shared")
    return kept.shared.isWhole ? withoutDiffs : decision;
  const { besides: _besides, ...withoutEffects } = withoutDiffs;
  return { ...withoutEffects, forecast: upToDate };
}

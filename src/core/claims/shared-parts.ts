/** @module Determines which parts of their previous objects the changes of a plan must keep for other steps (G4). */
import type { SharedParts } from "../../resources/framework/claim.ts";
import { kinds } from "../../resources/index.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isNull } from "../../values/value.ts";
import { findRetentions, type ManagedObject } from "../objects/object-claims.ts";
import { possibleIdentities } from "../objects/object-identity.ts";
import { type PlannedObjectChange, removesObject } from "../objects/object-removal.ts";
import { indexDeclaredClaims } from "./shared-claims.ts";
import { indexDeclaredEntries } from "./shared-entries.ts";

/** The parts that one change keeps. */
export interface KeptParts {
  readonly shared: SharedParts;
  /** The address of an instance that declares the whole previous object of an update. */
  readonly retainedBy: string | undefined;
}

/** Checks whether an update may replace the step's object with another one, such as a rule for another port. */
const changesId = (change: PlannedObjectChange): boolean =>
  removesObject(change) !== "yes" &&
  getFields(change.before)!.get("id")?.data !== getFields(change.after)!.get("id")?.data;

/** Checks whether a change can give up an object or a claim that it had before. */
function canRelease(change: PlannedObjectChange): boolean {
  const { type, decision, before } = change;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || decision.action === "none" || isNull(before) || wasSkipped(getFields(before)))
    return false;
  return kind.claims !== undefined || changesId(change);
}

/**
 * Finds the changes whose previous object is wholly or partly declared by other instances. `findRetentions` covers the
 * removals that keep their whole object.
 *
 * @param describe returns a change in the engine-independent form, and a function that returns its stored object
 * @param listDeclared returns the planned objects, including unchanged ones
 */
export function findKeptParts<C>(
  changes: readonly C[],
  describe: (change: C) => PlannedObjectChange & { readonly getStored: () => ManagedObject },
  listDeclared: () => readonly ManagedObject[],
): ReadonlyMap<C, KeptParts> {
  const releasing = changes.flatMap((change) => {
    const described = describe(change);
    return canRelease(described)
      ? [{ change, stored: described.getStored(), isMove: changesId(described) }]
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
  return new Map(
    releasing.flatMap(({ change, stored }) => {
      const holder = holders.get(stored);
      const retainedBy = holder?.keeps === "shared" ? holder.retainedBy : undefined;
      const keys = indexes.flatMap((index) => index.listSharedKeys(stored));
      const shared = { isWhole: retainedBy !== undefined, keys };
      return shared.isWhole || shared.keys.length > 0 ? [[change, { shared, retainedBy }] as const] : [];
    }),
  );
}

/** Checks whether a step still manages one of its previous objects, as it does after a list of packages grows. */
const overlaps = (stored: ManagedObject, planned: ManagedObject | undefined): boolean =>
  planned !== undefined &&
  possibleIdentities(planned).some((name) => possibleIdentities(stored).includes(name));

/**
 * Adjusts an update that leaves its previous object to another step. Its file diffs are dropped, because they show that
 * object being replaced.
 */
export function withKeptParts(decision: Decision, kept: KeptParts | undefined): Decision {
  if (!kept?.shared.isWhole) return decision;
  const { fileDiffs: _, ...rest } = decision;
  return { ...rest, ...(rest.needsNoOperationIfShared && { needsNoOperation: true }) };
}

/** @module Applies `release` to the changes of a plan. */

import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import type { Claim } from "../../model/claim.ts";
import { getConfiguredKey, isIdClaim } from "../../model/claim.ts";
import { selectParts, selectUnclaimed } from "../../model/created-keys.ts";
import type { Step } from "../../model/host-model.ts";
import { HostModel } from "../../model/host-model.ts";
import type { Key } from "../../model/key.ts";
import { getProperty, includesKey } from "../../model/key.ts";
import type { Release } from "../../model/ownership.ts";
import { release, selectOwningClaims } from "../../model/ownership.ts";
import { kinds } from "../../resources/index.ts";
import { isEquivalentOnHost } from "../../revision/proposed-new-state.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull } from "../../values/value.ts";
import type { Value } from "../../values/value-representation.ts";
import { changeDeletesData, removalDeletesData } from "../objects/data-loss-warning.ts";
import { removesObject } from "../objects/object-removal.ts";
import type { Change } from "../review/change.ts";
import { listOwnerClaims } from "./owner-claims.ts";

/** The planned object of a change. */
export interface DeclaredStep extends Step {
  readonly change: Change;
}

/** The stored object of a change that gives up all or some of it. */
export interface ReleasedObject {
  readonly change: Change;
  readonly claims: readonly Claim[];
  /** Whether the change removes the object, or moves on to another one, such as a rule for another port. */
  readonly isWhole: boolean;
  /** The parts that the planned object no longer claims, such as a group membership. */
  readonly parts: readonly Key[];
}

/** Returns what a change may delete, or undefined if it deletes nothing that another step could claim. */
export function findReleasedObject(change: Change): ReleasedObject | undefined {
  const kind = kinds.get(change.type);
  if (kind?.role !== "step" || change.decision.action === "none") return undefined;
  const claims = listOwnerClaims(kind, change.before, { realNames: change.priorRealNames });
  const removes = removesObject(change);
  if (claims.length === 0) return undefined;
  const keepsObject = removes === "no" && !changesId(change);
  if (keepsObject && !claims.some(({ owns }) => owns)) return undefined;
  const next = removes === "no" ? listOwnerClaims(kind, change.after, { realNames: change.realNames }) : [];
  const nextKeys = next.map(({ key }) => key);
  const remaining = selectParts(next, next.filter(({ role }) => role === "sets").map(getConfiguredKey));
  const released = claims.filter((claim) => !includesKey(remaining, getConfiguredKey(claim)));
  // A list of packages that grows has another ID, but still names its previous objects.
  const isStillNamed = (claim: Claim) => isIdClaim(claim) && includesKey(nextKeys, claim.key);
  const isWhole = removes !== "no" || (changesId(change) && !claims.some(isStillNamed));
  return {
    change,
    claims: isWhole ? released : selectOwningClaims(released),
    isWhole,
    parts: listReleasedParts(claims, next),
  };
}

/** Returns the parts that a step sets before an update, but no longer claims after it. */
export const listReleasedParts = (before: readonly Claim[], after: readonly Claim[]): readonly Key[] =>
  selectUnclaimed(
    after,
    selectParts(before, before.filter(({ role }) => role === "sets").map(getConfiguredKey)),
  );

/** Checks whether the planned object of a change has another ID than the stored one, or an unknown ID. */
export const changesId = ({ before, after }: Pick<Change, "before" | "after">): boolean =>
  getFields(before)?.get("id")?.data !== getFields(after)?.get("id")?.data;

/** The planned objects at one address and port. Their claims are only built once something is released there. */
export class DeclaredObjects {
  readonly #model = new HostModel<DeclaredStep>();
  readonly #pending: Change[];
  readonly #all: Change[];

  constructor(changes: readonly Change[] = []) {
    this.#pending = [...changes];
    this.#all = [...changes];
  }

  add(change: Change): void {
    this.#pending.push(change);
    this.#all.push(change);
  }

  /** Returns the planned objects on the host of a stored one. */
  listOnSameHost(stored: Change): readonly Change[] {
    return this.#all.filter((other) => isOnSameHost(stored, other));
  }

  /** Finds the planned objects that still need a stored one. `counts` selects the changes that may keep something. */
  release({ change, claims }: ReleasedObject, counts: (other: Change) => boolean): Release<DeclaredStep> {
    for (const pending of this.#pending.splice(0)) this.#model.add(toDeclaredStep(pending));
    return release(this.#model, claims, {
      deletesData: changeDeletesData(change),
      counts: (other) =>
        counts(other.change) && isOnSameHost(change, other.change) && !isNamesake(change, claims, other),
    });
  }
}

function toDeclaredStep(change: Change): DeclaredStep {
  const kind = kinds.get(change.type);
  const claims =
    kind?.role === "step" ? listOwnerClaims(kind, change.after, { realNames: change.realNames }) : [];
  return { change, claims, isCertain: true, isChanging: change.decision.action !== "none" };
}

/** The name of the host also counts, so that an object still matches if its jump host changes in the same run. */
const isOnSameHost = (stored: Change, other: Change): boolean =>
  getDeclaredRoute(getSshBlock(stored.before)) === getDeclaredRoute(getSshBlock(other.after)) ||
  (stored.subject.host !== undefined && stored.subject.host === other.subject.host);

/**
 * Checks whether two objects with the same ID are different. They differ in an identifying setting that the ID omits,
 * such as the engine of a volume, or in all their files, as two spellings of a kernel module do.
 */
function isNamesake({ type, before }: Change, claims: readonly Claim[], other: DeclaredStep): boolean {
  const { after } = other.change;
  if (type !== other.change.type || changesId({ before, after })) return false;
  const { schema } = kinds.get(type)!;
  const differs = attributeEntries(schema).some(([name, attribute]) => {
    if (!attribute.identity) return false;
    const isInId = schema.attributes.id?.reveals?.includes(name) ?? true;
    if (isInId) return false;
    const values = [getFields(before)!.get(name)!, getFields(after)!.get(name)!] as const;
    const isSet = (value: Value) =>
      isWhollyKnown(value) && (!isNull(value) || attribute.default !== undefined);
    return values.every(isSet) && !isEquivalentOnHost(attribute, ...values, undefined);
  });
  if (differs) return true;
  const listFiles = (all: readonly Claim[]) =>
    all.map(({ key }) => key).filter((key) => getProperty(key) === "content");
  const own = listFiles(claims);
  const theirs = listFiles(other.claims);
  if (own.length === 0 || theirs.length === 0) return false;
  return !own.some((key) => includesKey(theirs, key));
}

/**
 * Checks whether a replacement may only give another name to an object that holds data. With the same ID, as with
 * `-replace`, the deletion is intentional.
 */
export const mayRenameData = (
  { change: { type, before }, claims }: ReleasedObject,
  { after }: Change,
): boolean =>
  changesId({ before, after }) &&
  (removalDeletesData(type, before) || claims.some(({ owns }) => owns === "data"));

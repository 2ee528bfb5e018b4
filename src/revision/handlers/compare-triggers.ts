/** @module Compares the stored `triggers` of a handler with the planned ones (rules C7, C9). */

import { isDeepStrictEqual } from "node:util";
import { splitHostKey } from "../../values/address.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import { Unknown } from "../../values/value.ts";
import { isRevision } from "../revision.ts";
import { skippedRevision } from "./markers.ts";

/** Checks whether a handler must run because the last step that notified it has been removed. */
const losesLastStep = (before: PlainObject, after: PlainObject): boolean =>
  after.when === false &&
  mayRun(before, after) &&
  hasRemovedTrigger(before.triggers ?? null, after.triggers ?? null);

/** The handler of a disabled module is left to rule C22. */
const mayRun = (before: PlainObject, after: PlainObject): boolean =>
  after.suppressed !== true &&
  (after.when !== false || (before.skipped !== true && after.disable_in_place !== true));

/** Checks whether any trigger entry in `before`, including entries of nested maps, is missing from `after`. */
function hasRemovedTrigger(before: Plain, after: Plain): boolean {
  if (before === null || after instanceof Unknown) return false;
  if (Array.isArray(before)) {
    if (!Array.isArray(after) || after.length < before.length) return true;
    return before.some((entry, i) => hasRemovedTrigger(entry, after[i]!));
  }
  if (!isPlainObject(before)) return after === null;
  if (!isPlainObject(after)) return true;
  const now = withoutHosts(after);
  return [...withoutHosts(before)].some(([key, value]) => hasRemovedTrigger(value, now.get(key) ?? null));
}

/** Checks whether the update of a handler runs it. */
export function runsInPlace(before: PlainObject, after: PlainObject): boolean {
  const [stored, now] = [before.triggers ?? null, after.triggers ?? null];
  if (areTriggersEquivalent(stored, now)) return false;
  return losesLastStep(before, after) || (mayRun(before, after) && hasDisabledStep(stored, now));
}

/**
 * Checks whether an external engine replaces a notifying step by a skipped instance (rule L5). The handler must then stay
 * in the state, because a failure between the two halves loses the step's `applied`, on which the handler's `when` rests.
 */
export const hasDisabledStep = (before: Plain, after: Plain): boolean =>
  countSkipped(after) > countSkipped(before);

/**
 * Checks whether triggers show a change that is still to come. A step or handler that is about to run has an unknown
 * revision, and one that is about to be removed or disabled leaves fewer revisions. A new revision that is known stems from an
 * earlier apply.
 */
export function announcesChange(before: Plain, after: Plain): boolean {
  const [old, now] = [listEntries(before), listEntries(after)];
  const isPast = (entry: Plain): boolean =>
    (typeof entry === "string" && isRevision(entry)) || old.includes(entry);
  return now.length < old.length || !now.every(isPast);
}

/** Checks whether a notifying step or one of its keys has been added or removed. An unknown entry counts as unchanged. */
export function hasOtherNotifiers(before: Plain, after: Plain): boolean {
  if (!isCollection(before) || !isCollection(after)) return false;
  const old = Object.values(before);
  const now = Object.values(after);
  return old.length !== now.length || old.some((entry, i) => hasOtherNotifiers(entry, now[i]!));
}

const isCollection = (entry: Plain): entry is readonly Plain[] | PlainObject =>
  Array.isArray(entry) || isPlainObject(entry);

const listEntries = (entry: Plain): readonly Plain[] =>
  Array.isArray(entry) || isPlainObject(entry)
    ? Object.values(entry).flatMap(listEntries)
    : [entry].filter(hasRevision);

/**
 * Checks whether two `triggers` values consist of the same revisions, in any order. Any other value makes the result false,
 * because its position or key can matter.
 *
 * @param getEarlier returns the revision that an entry of `after` continues, or undefined if the entry does not count
 */
export function haveSameRevisions(
  before: Plain,
  after: Plain,
  getEarlier: (revision: string) => unknown,
): boolean {
  const old = listEntries(before);
  const now = listEntries(after);
  if (!now.every((entry): entry is string => typeof entry === "string" && isRevision(entry))) return false;
  const earlier = now.map(getEarlier).filter((one) => one !== undefined && one !== skippedRevision);
  return isDeepStrictEqual(old.toSorted(), earlier.toSorted());
}

const countSkipped = (entry: Plain): number =>
  Array.isArray(entry) || isPlainObject(entry)
    ? Object.values(entry).reduce((sum: number, one) => sum + countSkipped(one), 0)
    : Number(entry === skippedRevision);

/**
 * Checks whether two `triggers` values are equivalent. Map keys have the form `HOST/KEY`, and the host part is ignored
 * so that renaming a host does not run the handler. Null entries and `skippedRevision` are ignored because their
 * steps have no object.
 */
export function areTriggersEquivalent(before: Plain, after: Plain): boolean {
  if (before instanceof Unknown || after instanceof Unknown) return false;
  if (Array.isArray(before) && Array.isArray(after)) {
    const [old, now] = [before.filter(hasRevision), after.filter(hasRevision)];
    return old.length === now.length && old.every((entry, i) => areTriggersEquivalent(entry, now[i]!));
  }
  if (isPlainObject(before) && isPlainObject(after)) {
    const old = withoutHosts(before);
    const now = withoutHosts(after);
    return (
      old.size === now.size &&
      [...old].every(([key, value]) => now.has(key) && areTriggersEquivalent(value, now.get(key)!))
    );
  }
  return before === after;
}

const hasRevision = (entry: Plain): boolean =>
  Array.isArray(entry) || isPlainObject(entry)
    ? Object.values(entry).some(hasRevision)
    : entry !== null && entry !== skippedRevision;

const withoutHosts = (map: PlainObject): ReadonlyMap<string, Plain> =>
  new Map(
    Object.entries(map).flatMap(([key, value]) =>
      hasRevision(value) ? [[parseInstanceKey(key), value]] : [],
    ),
  );

/**
 * Extracts the `for_each` key from a trigger key of the form `HOST/KEY`. Returns the host name if there is no
 * `for_each` key.
 */
function parseInstanceKey(key: string): string {
  const { host, own } = splitHostKey(key);
  return own ?? host;
}

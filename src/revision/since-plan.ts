/** @module Detects whether an object has changed on its host between the plan and the apply (P5). */

import { valuesEqual } from "../values/equal.ts";
import type { BlockSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";
import { contradiction } from "./agreement.ts";
import { isOtherContent, standInFor } from "./other-content.ts";
import { settingsOfOthers } from "./ownership.ts";
import type { Fields } from "./proposal.ts";

/** The versions of an object that are compared to detect changes since the plan. */
export interface SincePlan {
  /** The object as it was read during planning. */
  readonly prior: Fields;
  /** The planned object, or undefined if the object is deleted, including as part of a replacement. */
  readonly planned: Fields | undefined;
  /** The current object, or undefined if it no longer exists on the host. */
  readonly now: Fields | undefined;
}

/**
 * Returns the names of the attributes that have changed since the plan, unless they all have their desired values
 * already. Externally managed settings may change at any time (D5), and an object that is to be deleted may already be
 * missing.
 *
 * @returns undefined if the apply can proceed, or an empty list if the object is unexpectedly missing
 */
export function changedSincePlan(
  schema: BlockSchema,
  { prior, planned, now }: SincePlan,
): readonly string[] | undefined {
  if (now === undefined) return planned === undefined ? undefined : [];
  const theirs = settingsOfOthers(schema, planned, prior);
  const moved = [...now].filter(
    ([name, value]) =>
      !theirs.has(name) && !schema.attributes[name]?.volatile && !valuesEqual(value, prior.get(name)!),
  );
  const isAsWanted = moved.every(
    ([name, value]) =>
      planned !== undefined &&
      schema.attributes[name]?.observed === true &&
      (contradiction(planned.get(name)!, value) === undefined || mayStandFor(schema, name, value, planned)),
  );
  return isAsWanted ? undefined : moved.map(([name]) => name);
}

/**
 * Checks whether a content placeholder may represent the planned content. If the kind has a hash attribute, that
 * attribute is compared separately. Otherwise the sizes must match.
 */
function mayStandFor({ attributes }: BlockSchema, name: string, found: Value, planned: Fields): boolean {
  const wanted = planned.get(name)!.data;
  if (!isOtherContent(found) || typeof wanted !== "string") return false;
  const hasHash = Object.values(attributes).some(
    ({ observed, follows }) => observed && follows?.includes(name),
  );
  return hasHash || found.data === standInFor(Buffer.from(wanted));
}

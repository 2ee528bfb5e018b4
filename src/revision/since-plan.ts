/**
 * @module Whether a host is still as the plan saw it (P5).
 */

import { valuesEqual } from "../values/equal.ts";
import type { BlockSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";
import { contradiction } from "./agreement.ts";
import { isOtherContent, standInFor } from "./other-content.ts";
import { settingsOfOthers } from "./ownership.ts";
import type { Fields } from "./proposal.ts";

export interface SincePlan {
  /** The object as the plan saw it. */
  readonly prior: Fields;
  /** As it is to be updated; undefined where it is to end, also as the old half of a replacement. */
  readonly planned: Fields | undefined;
  /** The object as it is now; undefined when it is gone. */
  readonly now: Fields | undefined;
}

/**
 * Settings that are neither as the plan saw them nor already as wanted. What somebody else owns may change at any time
 * (D5), and what is to end may be gone.
 *
 * @returns undefined when there are none; empty when the object is gone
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

/** Of content that is not shown, its hash says whether it is as wanted; where the kind has none, its size has to. */
function mayStandFor({ attributes }: BlockSchema, name: string, found: Value, planned: Fields): boolean {
  const wanted = planned.get(name)!.data;
  if (!isOtherContent(found) || typeof wanted !== "string") return false;
  const hasHash = Object.values(attributes).some(
    ({ observed, follows }) => observed && follows?.includes(name),
  );
  return hasHash || found.data === standInFor(Buffer.from(wanted));
}

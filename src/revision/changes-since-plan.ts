/** @module Detects whether an object has changed on its host between the plan and the apply (rule P5). */

import type { BlockSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import { isContentPlaceholder, toContentPlaceholder } from "./content-placeholder.ts";
import { findExternallyManagedSettings } from "./drift-policy.ts";
import { findContradiction } from "./plan-consistency.ts";
import type { ObjectFields } from "./proposed-object.ts";

/** The versions of an object that are compared to detect changes since the plan. */
export interface PlanAndApplySnapshots {
  /** The object as it was read during planning. */
  readonly prior: ObjectFields;
  /** The planned object, or undefined if the object is deleted, including as part of a replacement. */
  readonly planned: ObjectFields | undefined;
  /** The current object, or undefined if it no longer exists on the host. */
  readonly now: ObjectFields | undefined;
}

/**
 * Returns the names of the attributes that changed on the host between plan and apply. These cases are tolerated:
 *
 * - Every changed attribute already has its planned value.
 * - The changed setting is externally managed (rule D5).
 * - An object that the plan deletes is already gone.
 *
 * @returns undefined if the apply can proceed, or an empty list if the object is unexpectedly missing
 */
export function findChangesSincePlan(
  schema: BlockSchema,
  { prior, planned, now }: PlanAndApplySnapshots,
): readonly string[] | undefined {
  if (now === undefined) return planned === undefined ? undefined : [];
  const externallyManaged = findExternallyManagedSettings(schema, planned, prior);
  const changed = [...now].filter(
    ([name, value]) =>
      !externallyManaged.has(name) &&
      !schema.attributes[name]?.volatile &&
      !valuesEqual(value, prior.get(name)!),
  );
  const isInDesiredState = changed.every(
    ([name, value]) =>
      planned !== undefined &&
      schema.attributes[name]?.observed === true &&
      (findContradiction(planned.get(name)!, value) === undefined ||
        canPlaceholderMatchPlan(schema, name, value, planned)),
  );
  return isInDesiredState ? undefined : changed.map(([name]) => name);
}

/**
 * Checks whether a placeholder such as `(other content, 6 bytes)` could stand for the planned file content, by
 * comparing sizes. If the resource type has a content hash attribute, the size check is skipped because the caller
 * compares the hash.
 */
function canPlaceholderMatchPlan(
  { attributes }: BlockSchema,
  name: string,
  found: Value,
  planned: ObjectFields,
): boolean {
  const wanted = planned.get(name)!.data;
  if (!isContentPlaceholder(found) || typeof wanted !== "string") return false;
  const hasHash = Object.values(attributes).some(
    ({ observed, follows }) => observed && follows?.includes(name),
  );
  return hasHash || found.data === toContentPlaceholder(Buffer.from(wanted));
}

/** @module Detects whether a resource was changed on its host between the plan and the apply (rule P5). */

import type { ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import type { BlockSchema } from "../values/schema/schema.ts";
import { isUnknown, type Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import { isContentPlaceholder, toContentPlaceholder } from "./content-placeholder.ts";
import { findExternallyManagedSettings } from "./drift-policy.ts";
import { findContradiction } from "./plan-consistency.ts";
import type { Decision } from "./plan-decision.ts";

/**
 * The prior, planned and current attributes of a resource, which the apply compares to detect changes since the plan.
 */
export interface PriorPlannedCurrentValues {
  /** The resource's attributes as they were read from the host during planning. */
  readonly prior: ResourceAttributesAndBlocks;
  /** The resource's planned attributes, or undefined if it is being deleted, including as part of a replacement. */
  readonly planned: ResourceAttributesAndBlocks | undefined;
  /** The resource's attributes at apply time, or undefined if it no longer exists on the host. */
  readonly now: ResourceAttributesAndBlocks | undefined;
}

/**
 * Returns the names of the attributes that changed on the host between plan and apply. These cases are tolerated:
 *
 * - Every changed attribute already has its planned value.
 * - The changed setting is externally managed (rule D5), or an unprivileged user can change it.
 * - The attribute is a changeable fact, such as the host's addresses. The apply does not overwrite it.
 * - An object that the plan deletes is already gone.
 *
 * @returns undefined if the apply can proceed, or an empty list if the object is unexpectedly missing
 */
export function findChangesSincePlan(
  schema: BlockSchema,
  { prior, planned, now }: PriorPlannedCurrentValues,
): readonly string[] | undefined {
  if (now === undefined) return planned === undefined ? undefined : [];
  const externallyManaged = findExternallyManagedSettings(schema, planned, prior);
  const changed = [...now].filter(
    ([name, value]) =>
      !externallyManaged.has(name) &&
      !schema.attributes[name]?.volatile &&
      !schema.attributes[name]?.changeable &&
      !schema.attributes[name]?.userEditable &&
      !valuesEqual(value, prior.get(name)!) &&
      !(isContentPlaceholder(value) && hasSameHash(prior, now)),
  );
  // An unknown hash matches every content, so it does not show that the apply would write the same file.
  const hasUnknownContent = planned?.has("sha256") === true && isUnknown(planned.get("sha256")!);
  if (hasUnknownContent && changed.some(([name]) => name === "sha256")) return changed.map(([name]) => name);
  const isInDesiredState = changed.every(
    ([name, value]) =>
      planned !== undefined &&
      schema.attributes[name]?.observed === true &&
      (findContradiction(planned.get(name)!, value) === undefined ||
        canPlaceholderMatchPlan(schema, name, value, planned)),
  );
  return isInDesiredState ? undefined : changed.map(([name]) => name);
}

/** The result of reading the place of a new object. */
type ExistingObject = Pick<Decision, "found" | "removing">;

/** Checks whether creating an object would now overwrite or delete something that the plan did not show. */
export function isUnplannedObject(atPlan: ExistingObject, now: ExistingObject): boolean {
  const wasDifferent = atPlan.found === "different";
  // The plan could not list the deletions, because a setting was unknown.
  if (wasDifferent && atPlan.removing === undefined) return false;
  if (now.removing && now.removing !== atPlan.removing) return true;
  return now.found === "different" && !wasDifferent;
}

/** Checks whether a file's hash is known and unchanged. A placeholder for its content then does not indicate a change. */
function hasSameHash(prior: ResourceAttributesAndBlocks, now: ResourceAttributesAndBlocks): boolean {
  const hash = prior.get("sha256")?.data;
  return typeof hash === "string" && hash === now.get("sha256")?.data;
}

/**
 * Checks whether a placeholder for hidden file content, such as `(other content, 6 bytes)`, matches the size of the
 * planned content. Always accepts the placeholder if the resource type has a content hash, because the caller compares
 * that instead.
 */
function canPlaceholderMatchPlan(
  { attributes }: BlockSchema,
  name: string,
  found: Value,
  planned: ResourceAttributesAndBlocks,
): boolean {
  const wanted = planned.get(name)!.data;
  if (!isContentPlaceholder(found) || typeof wanted !== "string") return false;
  const hasHash = Object.values(attributes).some(
    ({ observed, follows }) => observed && follows?.includes(name),
  );
  return hasHash || found.data === toContentPlaceholder(Buffer.from(wanted));
}

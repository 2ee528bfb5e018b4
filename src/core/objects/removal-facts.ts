/** @module Reads the facts for which a removal keeps an object that Conn3x created (rules D1, D2 and G4). */

import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import type { RemovalFacts } from "../../revision/decide-removal.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { listHeldAttributes, listIgnoredContent } from "../guards/kind-safeguards.ts";
import { findClaimingPackage } from "../ownership/claiming-package.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import { isOnHost } from "../read/step-facts.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { withIntactFlags } from "../stored/write-only-settings.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";

/** The stored object of a removal, and its relation to the object that replaces it. */
export interface RemovalRequest {
  readonly prior: Value;
  /** Whether `-replace` names the step, which requests its content again. */
  readonly isRecreated: boolean | undefined;
  /** Whether a replacement creates the same object again. That is an edit of the step, which a hold does not stop. */
  readonly isReplacedInPlace: boolean | undefined;
}

/**
 * Returns the facts for `decideRemoval`. The host is not read for `on_remove = "delete"`, which outranks all of them.
 *
 * @throws HostError if the host cannot be queried
 */
export async function readRemovalFacts(
  scope: StepScope,
  { prior, isRecreated, isReplacedInPlace }: RemovalRequest,
  data: PrivateData,
): Promise<RemovalFacts> {
  const stored = plainObject(prior);
  if (stored.on_remove === "delete") return {};
  const applied = lastApplied(prior, data);
  const ignored = isRecreated ? [] : listIgnoredContent(scope.kind, applied);
  const held = isRecreated || isReplacedInPlace ? [] : listHeldAttributes(scope.kind, applied);
  const [claimingPackage, isModified] = await Promise.all([
    findClaimingPackage(scope, stored),
    hasChanged(scope, applied, data, [...ignored, ...held]),
  ]);
  return { package: claimingPackage, isModified };
}

/** Checks whether one of some attributes has another value on the host than after the last apply. */
async function hasChanged(
  { context, session, kind }: StepScope,
  applied: Value,
  data: PrivateData,
  names: readonly string[],
): Promise<boolean> {
  if (names.length === 0) return false;
  const object = plainObject(applied);
  // The applied values come from a read with this purpose, and other purposes omit some follow-up queries.
  const found = await context.facts.read(session, kind, object, "verify");
  if (found.state !== "present" || !isOnHost(kind, found, object)) return false;
  const observed = observeObject(kind, object, found.facts);
  const checked = await withIntactFlags(context.hashes, kind, observed, found.facts, data);
  const before = getFields(applied)!;
  const now = getFields(withPlain(kind.schema, applied, checked))!;
  return names.some((name) => !valuesEqual(before.get(name)!, now.get(name)!));
}

/** @module Describes an object that a planned create finds on the host. */

import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { buildApplyOperations, observeObject } from "../../resources/framework/step-lifecycle.ts";
import { containsAnyMark, withMark } from "../../values/marks.ts";
import { isWhollyKnown, rebuild } from "../../values/nested-values.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { computeShortHash } from "../../values/sha256.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import {
  findIgnoredOnAdoption,
  preserveIgnoredSettings,
  withoutUnknowns,
} from "../adoption/ignored-settings.ts";
import { getExistence, isPresent } from "../read/step-facts.ts";
import type { PlanCheckResult } from "./plan-check-result.ts";

const hashNames = (names: readonly string[]): string =>
  names.length === 0 ? "" : computeShortHash(JSON.stringify(names));

/**
 * Determines whether the object to be created already exists on the host and, if so, whether it is in the desired
 * state.
 *
 * @param isResumed whether an unfinished create has left the object, so that its ignored settings are still written
 */
export function describeExistingObject(
  kind: StepKind,
  config: Value,
  object: PlainObject,
  found: ReadResult<unknown>,
  planned: Value,
  isResumed = false,
): Pick<PlanCheckResult, "existedBefore" | "found" | "removing" | "existing"> {
  if (found.state === "unreadable") return {};
  if (found.state === "absent") return { existedBefore: false };
  const existence = getExistence(kind, found.facts, object);
  const hashDisplaced = () =>
    kind.occupies.displaces && hashNames(kind.occupies.displaces(toReadRequest(kind, object, found.facts)));
  if (!isPresent(existence)) {
    // A new object can displace entries too, such as those in the directory of a tree that has none of its files yet.
    const removing = isWhollyKnown(config) && hashDisplaced();
    return { existedBefore: existence === "empty", ...(removing && { removing }) };
  }
  // The object exists, but it cannot be compared with a configuration that contains unknown values.
  if (!isWhollyKnown(config)) return { existedBefore: true, found: "different" };
  const known = withoutUnknowns(object);
  const ignored = isResumed ? new Set<string>() : findIgnoredOnAdoption(kind, planned, known, found);
  const desired = preserveIgnoredSettings(kind, known, found.facts, ignored);
  const operations = buildApplyOperations(kind, { object: desired, found });
  if (operations.length === 0) return { existedBefore: true, found: "as_wanted" };
  const removing = hashDisplaced();
  return {
    existedBefore: true,
    found: "different",
    existing: existingObject(kind, planned, observeObject(kind, known, found.facts), ignored),
    ...(removing === undefined ? {} : { removing }),
  };
}

/**
 * Returns the planned object with the values observed on the host. The observed value of a sensitive setting is marked
 * as sensitive too.
 */
function existingObject(
  kind: StepKind,
  planned: Value,
  observed: PlainObject,
  ignored: ReadonlySet<string>,
): Value {
  return rebuild(planned, (value, step) => {
    const name = "attribute" in step ? step.attribute : "";
    const attribute = kind.schema.attributes[name];
    if (attribute?.observed !== true || observed[name] === undefined) return value;
    // Results are left to the apply. An unset setting is read, because predictions and analyzers need its real value.
    if (isUnknown(value) && !attribute.optional) return value;
    // A plan never contains a write-only value. Its companion attribute shows whether it differs.
    if (attribute.writeOnly !== undefined || ignored.has(name)) return value;
    const there = fromPlain(observed[name], attribute.type);
    return containsAnyMark(value) || attribute.sensitive === true ? withMark(there, "sensitive") : there;
  });
}

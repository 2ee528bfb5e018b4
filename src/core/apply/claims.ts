/**
 * @module Prepares objects for a kind: which stored settings were configured (`StepKind.explicitOnly`), and the current values of
 * settings that only permit something (`StepKind.advice`).
 */
import type { PlannedRemovals } from "../../resources/framework/kind.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { type PlainObject, toPlain } from "../../values/plain.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { Context } from "../context.ts";
import type { AnyStep } from "../read/ours.ts";
import type { PlannedData } from "../stored/planned-data.ts";
import type { PrivateData } from "../stored/private-data.ts";

/** The stored object, with `null` for settings that were only found so: see `StepKind.explicitOnly`. */
export function withClaims(
  { explicitOnly = [] }: AnyStep,
  prior: PlainObject,
  { claimed = [] }: PrivateData,
): PlainObject {
  const found = explicitOnly.filter((name) => !claimed.includes(name));
  return found.length === 0 ? prior : { ...prior, ...Object.fromEntries(found.map((name) => [name, null])) };
}

/**
 * The settings that the configuration has set: now, or before as long as they are left as they were.
 *
 * @param after the object when everything is done
 */
export const claimedIn = (
  { explicitOnly = [] }: AnyStep,
  config: Value,
  prior: PlainObject | undefined,
  after: PlainObject,
): readonly string[] =>
  explicitOnly.filter(
    (name) =>
      !isNull(fieldsOf(config)!.get(name)!) ||
      (prior !== undefined && prior[name] !== null && prior[name] === after[name]),
  );

/** The object with the configured values of settings that are no part of what is wanted: see `StepKind.advice`. */
export function withAdvice(
  { permissionOnly: advice = [] }: AnyStep,
  object: PlainObject,
  config: Value,
): PlainObject {
  const fields = fieldsOf(config);
  if (advice.length === 0 || fields === undefined) return object;
  return { ...object, ...Object.fromEntries(advice.map((name) => [name, toPlain(fields.get(name)!)])) };
}

export const goingOf = (
  { plannedChanges }: Context,
  host: string,
  { type }: AnyStep,
  { shown }: PlannedData = {},
): PlannedRemovals => ({
  named: plannedChanges.takenAway(host, type),
  ...(shown === undefined ? {} : { shown }),
});

/**
 * @module Prepares the inputs of a kind: the stored settings that were configured explicitly (`StepKind.explicitOnly`),
 * the current values of advisory settings (`StepKind.advice`), and the planned removals.
 */
import type { PlannedRemovals } from "../../resources/framework/kind.ts";
import { getFields } from "../../revision/proposed-object.ts";
import { type PlainObject, toPlain } from "../../values/plain.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { Context } from "../context.ts";
import type { AnyStepKind } from "../read/step-facts.ts";
import type { PlannedData } from "../stored/planned-data.ts";
import type { PrivateData } from "../stored/private-data.ts";

/**
 * Returns the stored object with `null` for each `StepKind.explicitOnly` setting that was read from the host but never
 * configured.
 */
export function withExplicitSettingsOnly(
  { explicitOnly = [] }: AnyStepKind,
  prior: PlainObject,
  { claimed = [] }: PrivateData,
): PlainObject {
  const found = explicitOnly.filter((name) => !claimed.includes(name));
  return found.length === 0 ? prior : { ...prior, ...Object.fromEntries(found.map((name) => [name, null])) };
}

/**
 * Returns the names of the `explicitOnly` settings that are configured now, or were configured earlier and still have
 * that value.
 * @param after the object after the apply
 */
export const listExplicitSettings = (
  { explicitOnly = [] }: AnyStepKind,
  config: Value,
  prior: PlainObject | undefined,
  after: PlainObject,
): readonly string[] =>
  explicitOnly.filter(
    (name) =>
      !isNull(getFields(config)!.get(name)!) ||
      (prior !== undefined && prior[name] !== null && prior[name] === after[name]),
  );

/**
 * Returns the object with the configured values of its advisory settings, which are not part of the desired state. See
 * `StepKind.advice`.
 */
export function withAdvisorySettings(
  { permissionOnly: advice = [] }: AnyStepKind,
  object: PlainObject,
  config: Value,
): PlainObject {
  const fields = getFields(config);
  if (advice.length === 0 || fields === undefined) return object;
  return { ...object, ...Object.fromEntries(advice.map((name) => [name, toPlain(fields.get(name)!)])) };
}

/**
 * Returns the objects of a kind that the run plans to remove from a host, and the side-effect removals that the plan
 * displayed.
 */
export const getPlannedRemovals = (
  { plannedChanges }: Context,
  host: string,
  { type }: AnyStepKind,
  { shown }: PlannedData = {},
): PlannedRemovals => ({
  named: plannedChanges.removedNames(host, type),
  ...(shown === undefined ? {} : { shown }),
});

/** @module Prepares the settings and the list of planned removals that are passed to a resource type's hooks. */

import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { listClaimedNames, type PlannedRemovals } from "../../resources/framework/plan-context.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getHostRecord, type StepScope } from "../ownership/step-scope.ts";
import type { PlannedPrivateData } from "../stored/planned-private-data.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { withConfiguredValues } from "../terraform-value-conversion.ts";

/**
 * Sets each `explicitOnly` setting to null unless the user configured it. This keeps a value that was merely
 * read from the host from being treated as managed.
 */
export function withExplicitSettingsOnly(
  kind: StepKind,
  prior: PlainObject,
  { claimed = [] }: PrivateData,
): PlainObject {
  const found = listFlaggedSettings(kind, "explicitOnly").filter((name) => !claimed.includes(name));
  return found.length === 0 ? prior : { ...prior, ...Object.fromEntries(found.map((name) => [name, null])) };
}

/**
 * Returns the names of the `explicitOnly` settings whose values came from the user rather than from the host. A setting
 * that has been removed from the configuration still counts until its value changes.
 * @param after the object after the apply
 */
export const listExplicitSettings = (
  kind: StepKind,
  config: Value,
  prior: PlainObject | undefined,
  after: PlainObject,
): readonly string[] =>
  listFlaggedSettings(kind, "explicitOnly").filter(
    (name) =>
      !isNull(getFields(config)!.get(name)!) ||
      (prior !== undefined && prior[name] !== null && prior[name] === after[name]),
  );

/**
 * Adds the settings that only permit an operation (`permissionOnly`) to a step's desired settings. Their
 * values are taken from the configuration.
 */
export function withAdvisorySettings(kind: StepKind, object: PlainObject, config: Value): PlainObject {
  const fields = getFields(config);
  const advice = listFlaggedSettings(kind, "permissionOnly");
  if (advice.length === 0 || fields === undefined) return object;
  return withConfiguredValues(object, advice, fields);
}

/**
 * Returns the names of the objects, such as packages, that this run will remove from a host. `named` lists the removals
 * that the configuration requests, and `shown` lists the side-effect removals that the plan displayed.
 */
export const getPlannedRemovals = (
  scope: StepScope,
  { shown, shownInstalls }: PlannedPrivateData = {},
): PlannedRemovals => ({
  // Few kinds read this, and it builds the claims of all changes on the host.
  get named() {
    return listClaimedNames(getHostRecord(scope).changes.listClaims, scope.kind.name, "forbids");
  },
  ...(shown === undefined ? {} : { shown }),
  ...(shownInstalls && { shownInstalls }),
});

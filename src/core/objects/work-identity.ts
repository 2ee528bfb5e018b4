/** @module Identifies the object of a step or the action of a handler, independently of their names (rule C21). */

import { getDeclaredRoute, getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { getMaintenancePhase } from "../../revision/handlers/maintenance-action.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { DeclaredMachine } from "../../values/host-identifiers.ts";
import { getFields, getStringAt, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { toPlain } from "../../values/plain-data.ts";
import { getRecordedResults, isDerivedFromPlace } from "../../values/schema/attribute-flags.ts";
import { attributeEntries, isConfigurable, type ResourceSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { getOnboardingRole } from "../adoption/onboarding-role.ts";
import { runsAnsible } from "../guards/kind-safeguards.ts";

type NamedSchema = { readonly name: string; readonly schema: ResourceSchema };

/** The public settings that do not describe the action of a handler. */
const schedulingSettings: ReadonlySet<string> = new Set([
  "triggers",
  "when",
  "credentials",
  "restore_on_failure",
]);

/**
 * Returns a string that is equal for steps of one type that declare the same object on the same machine.
 *
 * @param step a stored, configured or planned step
 * @param endpoint replaces the step's own address and port
 * @returns undefined if an identifying setting is unknown
 */
export function identifyObject(type: NamedSchema, step: Value, endpoint?: string): string | undefined {
  const names = type.schema.attributes.id?.reveals;
  // A configuration may lack the value of a computed setting, which a stored object has.
  const identifying = attributeEntries(type.schema).filter(
    ([name, { identity, computed }]) => names?.includes(name) || (identity && !computed),
  );
  return names === undefined && identifying.length === 0
    ? undefined
    : formatSettings(type, step, identifying, endpoint);
}

/**
 * Returns a string that is equal for handlers, commands or reboots that perform the same action on the same machine.
 *
 * @returns undefined if a setting is unknown, and for the actions of a `maintenance` block, which form a chain
 */
export function identifyAction(type: NamedSchema, handler: Value): string | undefined {
  if (getMaintenancePhase(handler) !== undefined || !("triggers" in type.schema.attributes)) return undefined;
  return formatSettings(type, handler, listActionSettings(type.schema));
}

/**
 * Returns a string that is equal for steps that act once and do the same, on whichever machine (rule C26).
 *
 * @returns undefined if the step has not run or will not run, or if `creates` or `unless` shows whether it is needed
 */
export function identifyRun(name: string, step: Value): string | undefined {
  const actsOnce = runsAnsible(name) || getOnboardingRole(name, step) === "once";
  if (!actsOnce || isSkipped(step)) return undefined;
  const { schema } = kinds.get(name)!;
  // A result is false while a run condition postpones the first run.
  if (Object.keys(getRecordedResults(schema)).some((result) => getFields(step)?.get(result)?.data === false))
    return undefined;
  const settings = listActionSettings(schema).filter(([, { hostEffect }]) => hostEffect !== false);
  return formatSettings({ name, schema }, step, settings, "");
}

/** Returns a string that is equal for objects with the same address, route, `host_id` and `host_key`, if these are known. */
export function identifyMachine(object: Value | undefined): DeclaredMachine | undefined {
  const ssh = object && getSshBlock(object);
  const route = getDeclaredRoute(ssh);
  if (route === undefined) return undefined;
  const ids = ["host_id", "host_key"].flatMap((name) => getFields(ssh!)?.get(name) ?? []);
  if (!ids.every(isWhollyKnown)) return undefined;
  return JSON.stringify([route, ...ids.map(toPlain)]) as DeclaredMachine;
}

/** Splits the `step_address` of an object into its names and its `for_each` keys. Both are undefined if it has none. */
export function parseStepAddress(object: Value): { readonly step?: string; readonly keys?: string } {
  const path = getStringAt(object, at("step_address"));
  if (path === undefined) return {};
  const keyPattern = /\[.*?\](?=\/|$)/gs;
  return { step: path.replace(keyPattern, ""), keys: path.match(keyPattern)?.join("") ?? "" };
}

/** Checks whether one of the paths names the step of an object, or a module that contains it. */
export const isAmong = (paths: readonly string[], object: Value): boolean =>
  paths.some((path) => `${parseStepAddress(object).step}/`.startsWith(`${path}/`));

const listActionSettings = (schema: ResourceSchema): ReturnType<typeof attributeEntries> =>
  attributeEntries(schema).filter(
    ([name, attribute]) =>
      isConfigurable(attribute) &&
      !attribute.writeOnly &&
      !schedulingSettings.has(name) &&
      !isDerivedFromPlace(attribute),
  );

function formatSettings(
  type: NamedSchema,
  object: Value,
  settings: ReturnType<typeof attributeEntries>,
  endpoint: string | undefined = getEndpoint(getSshBlock(object)),
): string | undefined {
  const fields = getFields(object);
  if (endpoint === undefined || !settings.every(([name]) => isWhollyKnown(fields!.get(name)!)))
    return undefined;
  const values = settings.map(([name, attribute]) => toPlain(fields!.get(name)!) ?? attribute.default);
  return JSON.stringify([type.name, endpoint, values]);
}

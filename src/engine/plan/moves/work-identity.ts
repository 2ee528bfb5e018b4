/** @module Identifies the object of a step or the action of a handler, independently of their names (rule C21). */

import { getEndpoint } from "../../../host/login/index.ts";
import { generatedSettings } from "../../../revision/generated-settings.ts";
import { getMaintenancePhase } from "../../../revision/handlers/maintenance-action.ts";
import { getFields, isWhollyKnown } from "../../../values/nested-values.ts";
import { toPlain } from "../../../values/plain-data.ts";
import { attributeEntries } from "../../../values/schema/schema.ts";
import type { Value } from "../../../values/value.ts";
import type { ResourceTypeInfo } from "../../evaluate/load-configuration.ts";

type NamedSchema = Pick<ResourceTypeInfo, "name" | "schema">;

/** The settings that the compiler derives from the position of a handler, or that do not describe its action. */
const derivedSettings: ReadonlySet<string> = new Set([
  "triggers",
  "suppressed",
  "when",
  ...generatedSettings,
  "credentials",
  "restore_on_failure",
]);

/**
 * Returns a string that is equal for steps of one type that declare the same object on the same machine.
 *
 * @param step a stored, configured or planned step
 * @returns undefined if an identifying setting is unknown
 */
export function identifyObject(type: NamedSchema, step: Value): string | undefined {
  const names = type.schema.attributes.id?.reveals;
  // A configuration may lack the value of a computed setting, which a stored object has.
  const identifying = attributeEntries(type.schema).filter(
    ([name, { identity, computed }]) => names?.includes(name) || (identity && !computed),
  );
  return names === undefined && identifying.length === 0
    ? undefined
    : formatSettings(type, step, identifying);
}

/**
 * Returns a string that is equal for handlers, commands or reboots that perform the same action on the same machine.
 *
 * @returns undefined if a setting is unknown, and for the actions of a `maintenance` block, which form a chain
 */
export function identifyAction(type: NamedSchema, handler: Value): string | undefined {
  if (getMaintenancePhase(handler) !== undefined || !("triggers" in type.schema.attributes)) return undefined;
  const settings = attributeEntries(type.schema).filter(
    ([name, { required, optional, writeOnly }]) =>
      (required || optional) && !writeOnly && !derivedSettings.has(name),
  );
  return formatSettings(type, handler, settings);
}

function formatSettings(
  type: NamedSchema,
  object: Value,
  settings: ReturnType<typeof attributeEntries>,
): string | undefined {
  const fields = getFields(object);
  const endpoint = getEndpoint(fields?.get("ssh"));
  if (endpoint === undefined || !settings.every(([name]) => isWhollyKnown(fields!.get(name)!)))
    return undefined;
  const values = settings.map(([name, attribute]) => toPlain(fields!.get(name)!) ?? attribute.default);
  return JSON.stringify([type.name, endpoint, values]);
}

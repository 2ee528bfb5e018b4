/** @module Selects the objects that the retirement of a host stops, although its removal would leave them running (rule C29). */

import { isEssentialService, kinds } from "../../resources/index.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { stringValue, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Returns the object with `on_remove = "delete"` if it is a service to stop, and otherwise undefined. */
export function asStoppedService(type: string, stored: Value): Value | undefined {
  const fields = getFields(stored)!;
  const schema = kinds.get(type)?.schema;
  if (schema === undefined || fields.get("on_remove")?.data === "keep") return undefined;
  const [running] = attributeEntries(schema).find(([, { showsAvailability }]) => showsAvailability) ?? [];
  if (running === undefined || ![running, "enabled"].some((name) => fields.get(name)?.data === true))
    return undefined;
  if (isEssentialService(plainObject(stored))) return undefined;
  return setPath(stored, at("on_remove"), () => stringValue("delete"));
}

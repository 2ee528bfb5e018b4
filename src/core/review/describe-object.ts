/** @module Names an object in the messages of an engine that hides addresses. */
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

/**
 * Formats an object's type and ID for messages, as in `conn3x_file "/etc/motd"`. This is needed because OpenTofu does
 * not show the address of a resource that was removed from the configuration.
 */
export function describeObject(type: string, object: Value): string {
  const id = getPath(object, at("id"))?.data;
  return typeof id === "string" ? `${type} "${id}"` : type;
}

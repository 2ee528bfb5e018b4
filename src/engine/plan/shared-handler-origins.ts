/** @module Reads the hosts that notify one instance of a shared handler (rule C6). */
import { getPath, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { PlannedInstance } from "./planned-instance.ts";

/**
 * Returns the names of the hosts, or undefined if they are not known.
 *
 * @param each the `each.value` of the handler's instance
 */
export function listSharedHandlerOrigins(each: Value | undefined): readonly string[] | undefined {
  const names = (each && getPath(each, at("origins"))?.data) ?? null;
  return isElements(names) ? names.map(({ data }) => String(data)) : undefined;
}

/** Returns a function that checks whether a notifying step concerns this instance of a shared handler. */
export function createRelevanceCheck({ self }: PlannedInstance): (step: PlannedInstance) => boolean {
  const origins = new Set<unknown>(listSharedHandlerOrigins(self.each?.value));
  // The host of a deleted instance may no longer be among the origins.
  return ({ subject, decision }) => decision.action === "delete" || origins.has(subject.host);
}

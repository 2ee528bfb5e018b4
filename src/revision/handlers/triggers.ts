/** @module Reads the `triggers` of a handler (rule C7). */

import { isEntries } from "../../values/compact-entries.ts";
import { getFields, isElements } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";

/** Returns the revisions in the value of a `triggers` setting. */
export function listRevisions({ data }: Value): readonly string[] {
  if (typeof data === "string") return [data];
  if (isElements(data)) return data.flatMap(listRevisions);
  return isEntries(data) ? [...data.values()].flatMap(listRevisions) : [];
}

/** Returns the revisions that an object is triggered by. The list is empty if it is null or has no `triggers`. */
export function listTriggers(object: Value): readonly string[] {
  const triggers = getFields(object)?.get("triggers");
  return triggers === undefined ? [] : listRevisions(triggers);
}

/** @module Reads the groups of an evaluated host. */
import { isEntries } from "../../../values/compact-entries.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { isElements, isWhollyKnown } from "../../../values/nested-values.ts";
import type { Value } from "../../../values/value.ts";

/**
 * Returns the group names of a host, or undefined if they are unknown. Sensitive groups are treated as unknown because
 * error messages list group names.
 */
export function readHostGroups({ data, marks }: Value): readonly string[] | undefined {
  if (typeof data === "string") return [];
  if (!isEntries(data)) return undefined;
  const groups = data.get("groups");
  if (groups === undefined) return [];
  if (!isWhollyKnown(groups) || containsAnyMark(groups) || marks !== undefined) return undefined;
  const names = isElements(groups.data) ? groups.data.map((group) => group.data) : [];
  return names.filter((name) => typeof name === "string");
}

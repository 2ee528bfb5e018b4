/** @module Determines the resource ID to show in progress messages during refresh and apply. */

import { isEntries } from "../values/compact-entries.ts";
import type { ValuePathWithMarks } from "../values/marks.ts";
import { at, isWithinPath } from "../values/path.ts";
import { withDerivedMarks } from "../values/schema/sensitive-paths.ts";
import type { Value } from "../values/value.ts";
import type { ResourceTypeInfo } from "./evaluate/load-configuration.ts";

const idPath = at("id");

/**
 * Returns the `id` attribute of an object, or undefined if the ID is missing, unknown or derived from a sensitive
 * value.
 */
export function getEventId(
  { schema }: Pick<ResourceTypeInfo, "schema">,
  object: Value | undefined,
  marks: readonly ValuePathWithMarks[],
): string | undefined {
  const id = object !== undefined && isEntries(object.data) ? object.data.get("id")?.data : undefined;
  if (typeof id !== "string") return undefined;
  return withDerivedMarks(schema, marks).some(({ path }) => isWithinPath(idPath, path)) ? undefined : id;
}

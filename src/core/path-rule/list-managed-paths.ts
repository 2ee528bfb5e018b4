/** @module Collects the paths that a step manages, from the roles of its settings. */

import { memoize } from "../../values/memoize.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { fillPath, isManagedPath } from "../../values/schema/attribute-flags.ts";
import { attributeEntries, type ResourceSchema } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";

/** Returns the known paths that an object's settings name or imply, even if the step removes them. */
export function listManagedPaths(schema: ResourceSchema, object: PlainObject): readonly string[] {
  return listPathPatterns(schema).flatMap((pattern) => {
    const pieces = fillPath(schema, pattern, (name) => object[name]);
    return pieces === undefined || pieces.some((piece) => piece instanceof Unknown) ? [] : pieces.join("");
  });
}

const listPathPatterns = memoize((schema: ResourceSchema): readonly string[] => {
  const named = attributeEntries(schema).flatMap(([name, attribute]) =>
    isManagedPath(attribute) ? `{${name}}` : [],
  );
  return [...named, ...(schema.paths ?? [])];
});

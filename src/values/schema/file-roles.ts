/** @module Determines from its schema whether a kind delivers files or changes part of a file. */
import { memoize } from "../memoize.ts";
import type { Occupant, ResourceSchema } from "./schema.ts";

/** Returns the description of a kind's `path` setting that holds for any values of its settings. */
export const getPathOccupant = memoize((schema: ResourceSchema): Occupant | undefined =>
  schema.attributes.path?.occupies?.(() => undefined),
);

/**
 * Returns a path relative to the `path` of a delivering step, or undefined if it is outside that path. Both paths must
 * be normalised. The result is empty if they are equal.
 */
export function getDeliveredName(root: string, path: string): string | undefined {
  if (path === root) return "";
  const prefix = root.endsWith("/") ? root : `${root}/`;
  return path.startsWith(prefix) ? path.slice(prefix.length) : undefined;
}

/**
 * The element of `later_edits` that states that another step writes a secret into the delivered file. A refresh then
 * stores neither the content of the file nor its hash.
 */
export const secretEditMarker = '{"secret":true}';

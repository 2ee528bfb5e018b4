/**
 * @module Adds the ids that a kind derives from its facts to the names that a read reports.
 */
import type { Identifier } from "../../resources/framework/kind.ts";
import { type Found, foundAs } from "../../resources/framework/reading.ts";
import type { PlainObject } from "../../values/plain.ts";

/** Returns the key of `RealNames` under which the `Identifier.alias` of an id is stored. */
export const aliasKey = (id: string): string => `alias of ${id}`;

/** Returns the result of a read with the object's canonical id and alias among its `realNames`. */
export function withHostIds<F>(
  identifier: Identifier | undefined,
  object: PlainObject,
  found: Found<F>,
): Found<F> {
  const { id } = object;
  if (found.state !== "present" || typeof id !== "string") return found;
  const canonical = identifier?.canonical?.(object, found.facts);
  const alias = identifier?.alias?.(found.facts, object);
  if (canonical === undefined && alias === undefined) return found;
  return foundAs(found, {
    ...found.realNames,
    ...(canonical && { [id]: canonical }),
    ...(alias && { [aliasKey(id)]: alias }),
  });
}

/**
 * @module Compares settings with a host's values by the rules of their schema: equivalent spellings, and defaults.
 */
import { isDeepStrictEqual } from "node:util";
import type { Plain, PlainObject } from "../../values/plain.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { hasUnknown } from "./plain-settings.ts";

/** Settings as one source on the host has them. Undefined: that source does not determine the setting. */
export type View = Readonly<Record<string, Plain | undefined>>;

/** The settings for which a view means something else than the object, by the schema's defaults and equivalences. */
export const differingSettings = (schema: BlockSchema, object: PlainObject, view: View): readonly string[] =>
  Object.keys(view).filter((name) => {
    const { standard = null, equivalent } = schema.attributes[name]!;
    const [wanted, found] = [object[name] ?? standard, view[name]];
    if (found === undefined || isDeepStrictEqual(wanted, found)) return false;
    return wanted === null || found === null || equivalent?.(wanted, found) !== true;
  });

/** Like {@link differingSettings}, where null means the default on the host too, and what is unset or unknown is not managed. */
export function unmetSettings(
  schema: BlockSchema,
  object: PlainObject,
  found: PlainObject,
): readonly string[] {
  const managed = Object.keys(found).flatMap((name) => {
    const { standard = null } = schema.attributes[name]!;
    const wanted = object[name] ?? standard;
    return wanted === null || hasUnknown(wanted) ? [] : [[name, found[name] ?? standard]];
  });
  return differingSettings(schema, object, Object.fromEntries(managed));
}

/** The object with the host's values where they differ, and where a computed or required setting has none yet. */
export function observedSettings(schema: BlockSchema, object: PlainObject, found: PlainObject): PlainObject {
  const open = Object.keys(found).filter(
    (name) =>
      object[name] === null && (schema.attributes[name]!.computed || schema.attributes[name]!.required),
  );
  const names = [...open, ...unmetSettings(schema, object, found)];
  return { ...object, ...Object.fromEntries(names.map((name) => [name, found[name]!])) };
}

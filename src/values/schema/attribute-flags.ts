/**
 * @module Interprets the declarations in a schema: settings that may be externally managed (D4), write-only settings, and derived paths.
 */

import { memoize } from "../memoize.ts";
import { nullValue, objectValue, type Value } from "../value.ts";
import { isEntries } from "../walk.ts";
import type { DerivedPath } from "./schema.ts";
import { type BlockSchema, isConfigurable } from "./schema.ts";

/** The settings of an object that somebody else may own, in the schema's order. */
export const ignorableSettings = (schema: BlockSchema): readonly string[] =>
  Object.keys(schema.attributes).filter((name) => whyNotOwnable(schema, name) === undefined);

/** Why a name is not one of them, as the end of a sentence that starts with it; undefined when it is one. */
export function whyNotOwnable(schema: BlockSchema, name: string): string | undefined {
  const attribute = Object.hasOwn(schema.attributes, name) ? schema.attributes[name] : undefined;
  if (attribute === undefined) return "is not a setting of this kind.";
  if (attribute.identity) return "identifies the object, so it cannot be ignored.";
  if (!isConfigurable(attribute)) return "is a read-only attribute, so it cannot be ignored.";
  if (!attribute.observed) return "is not read from the host, so it has no drift to ignore.";
  return undefined;
}

/** A setting whose value is written to the host, but is never stored in a plan or state. */
export interface WriteOnlySetting {
  readonly name: string;
  /** Name of the computed boolean that says whether what was written is still there; its value is null if nothing was. */
  readonly intact: string;
}

/** The write-only settings among an object's attributes; blocks have none. */
export const writeOnlySettings = memoize((schema: BlockSchema): readonly WriteOnlySetting[] =>
  Object.entries(schema.attributes).flatMap(([name, { writeOnly }]) =>
    writeOnly === undefined ? [] : [{ name, intact: writeOnly }],
  ),
);

/** The object with write-only values null, as it may be stored, shown and compared. */
export function withoutWriteOnly(schema: BlockSchema, object: Value): Value {
  const settings = writeOnlySettings(schema);
  if (settings.length === 0 || !isEntries(object.data)) return object;
  const fields = new Map(object.data);
  for (const { name } of settings) fields.set(name, nullValue(schema.attributes[name]!.type));
  return objectValue(fields);
}

/** The settings in the pattern. */
export const settingsInPathPattern = ({ pattern }: Pick<DerivedPath, "pattern">): readonly string[] =>
  [...pattern.matchAll(/\{(\w+)\}/g)].map(([, name]) => name!);

/**
 * Fills in the pattern of a {@link DerivedPath}: with values for the core, or with expressions for the compiler.
 *
 * @param setting returns undefined or null for a setting that is not set
 * @returns the pieces of the path, or undefined if a setting is not set and has no default
 */
export function fillPath<T>(
  schema: BlockSchema,
  { pattern }: Pick<DerivedPath, "pattern">,
  setting: (name: string) => T | undefined | null,
): readonly (string | T)[] | undefined {
  const pieces = pattern
    .split(/\{(\w+)\}/)
    .map((piece, i) =>
      i % 2 === 0 ? piece : (setting(piece) ?? schema.attributes[piece]?.default?.toString()),
    );
  return pieces.includes(undefined) ? undefined : (pieces.filter((piece) => piece !== "") as (string | T)[]);
}

/** After a path in the list `managed`: everything below it is its step's. */
export const subtreeSuffix = "/**";

/**
 * @module Fills in the pattern of a {@link DerivedPath}: with values for the core, with expressions for the compiler.
 */
import type { BlockSchema, DerivedPath } from "./schema.ts";

/** The settings in the pattern. */
export const settingsOfPath = ({ pattern }: Pick<DerivedPath, "pattern">): readonly string[] =>
  [...pattern.matchAll(/\{(\w+)\}/g)].map(([, name]) => name!);

/**
 * @param setting undefined or null for one that is unset
 * @returns the pieces of the path; undefined where a setting is unset and has no standard value
 */
export function fillPath<T>(
  schema: BlockSchema,
  { pattern }: Pick<DerivedPath, "pattern">,
  setting: (name: string) => T | undefined | null,
): readonly (string | T)[] | undefined {
  const pieces = pattern
    .split(/\{(\w+)\}/)
    .map((piece, i) =>
      i % 2 === 0 ? piece : (setting(piece) ?? schema.attributes[piece]?.standard?.toString()),
    );
  return pieces.includes(undefined) ? undefined : (pieces.filter((piece) => piece !== "") as (string | T)[]);
}

/** After a path in the list `managed`: everything below it is its step's. */
export const allBelow = "/**";

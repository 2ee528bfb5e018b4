/**
 * @module Infers the types of objects and tuples, and lets values of the same shape share one type. An inventory has
 * thousands of such values, whose separate types would take more memory than their data.
 */
import type { CompactEntries, Layout } from "./compact-entries.ts";
import { memoize } from "./memoize.ts";
import { objectOf, type Type, tupleOf } from "./type.ts";
import type { Value } from "./value-representation.ts";

/** The largest number of attributes or elements of a value that shares its type. Larger values rarely have equal shapes. */
export const maxSharedSize = 64;

/** The number of types that are kept for one layout or one length. It limits the comparisons for a miss. */
const maxVariants = 8;

interface TypeVariant {
  /** The types of the attributes or elements, in order. */
  readonly members: readonly Type[];
  readonly type: Type;
}

const getObjectVariants = memoize<Layout, TypeVariant[]>(() => []);
const tupleVariants = Array.from({ length: maxSharedSize + 1 }, (): TypeVariant[] => []);

/** Returns the type of an object with the given attributes. */
export function inferObjectType({ layout, slots }: CompactEntries): Type {
  return findOrAdd(getObjectVariants(layout), slots, (members) =>
    objectOf(Object.fromEntries(layout.names.map((name, i) => [name, members[i]!]))),
  );
}

/** Returns the type of a tuple with the given elements. */
export const inferTupleType = (elements: readonly Value[]): Type =>
  findOrAdd(tupleVariants[elements.length] ?? [], elements, tupleOf);

function findOrAdd(
  variants: TypeVariant[],
  values: readonly Value[],
  create: (members: readonly Type[]) => Type,
): Type {
  for (const { members, type } of variants)
    if (values.every((value, i) => value.type === members[i])) return type;
  const members = values.map(({ type }) => type);
  const type = create(members);
  if (variants.unshift({ members, type }) > maxVariants) variants.pop();
  return type;
}

/** @module Limits values that grow from one expression to the next, such as in a chain of local values. */
import { memoize } from "../../values/memoize.ts";
import type { Type } from "../../values/type.ts";

/** The maximum nesting of a value. Its type takes two levels of JSON for each one, and must fit into the state. */
const maximumDepth = 200;

/** The maximum number of nested values. Repeating a value takes no memory, but each repetition has to be walked. */
const maximumSize = 4_000_000_000;

/**
 * Checks the size of a value by its type, which values share, so that most checks are one cache lookup.
 *
 * @throws RangeError if the value is too deep or too large
 */
export function checkValueSize(type: Type): void {
  const { depth, size } = measure(type);
  if (depth > maximumDepth) throw new RangeError(`a value can be nested at most ${maximumDepth} levels deep`);
  if (size > maximumSize) throw new RangeError(`a value can contain at most ${maximumSize} nested values`);
}

const measure = memoize((type: Type): { readonly depth: number; readonly size: number } => {
  let [depth, size] = [0, 1];
  for (const member of listMembers(type)) {
    const inner = measure(member);
    depth = Math.max(depth, inner.depth + 1);
    size += inner.size;
  }
  return { depth, size };
});

function listMembers(type: Type): readonly Type[] {
  if (type.kind === "object") return Object.values(type.attributes);
  return type.kind === "tuple" ? type.elements : "element" in type ? [type.element] : [];
}

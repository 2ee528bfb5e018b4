/** @module Adds, removes and restores the sensitive and ephemeral marks of values. */

import { CompactEntries, isEntries } from "./compact-entries.ts";
import { children, rebuild, setPath } from "./nested-values.ts";
import type { Path } from "./path.ts";
import type { Division, Value, ValueMark } from "./value.ts";

/** A path inside a value, and the marks (sensitive or ephemeral) that apply at that path. */
export interface ValuePathWithMarks {
  readonly path: Path;
  readonly marks: ReadonlySet<ValueMark>;
  /** See {@link Value.division}. */
  readonly division?: Division;
}

/** Returns the value marked as sensitive or ephemeral. */
export function withMark(value: Value, mark: ValueMark): Value {
  return withMarks(value, [mark]);
}

/**
 * Adds marks, such as `sensitive`, to the whole of a value, so that a divided string loses its division. Returns the same
 * object if nothing changes.
 */
export function withMarks(value: Value, marks: Iterable<ValueMark>): Value {
  let all: Set<ValueMark> | undefined;
  for (const mark of marks)
    if (!value.marks?.has(mark) || value.division !== undefined)
      all = (all ?? new Set(value.marks)).add(mark);
  return all === undefined ? value : { type: value.type, data: value.data, marks: all };
}

/** Removes the sensitive and ephemeral marks from the value itself. Nested elements keep their marks. */
export function unmark(value: Value): Value {
  return value.marks === undefined ? value : { type: value.type, data: value.data };
}

/**
 * Removes the sensitive and ephemeral marks at every depth and returns their paths, so that `markPaths` can restore
 * them.
 */
export function unmarkDeep(value: Value): {
  readonly value: Value;
  readonly paths: readonly ValuePathWithMarks[];
} {
  const paths: ValuePathWithMarks[] = [];
  // Most values have no marks, and the search is much cheaper if it does not have to build paths.
  return { value: containsAnyMark(value) ? strip(value, [], paths) : value, paths };
}

function strip(value: Value, path: Path, found: ValuePathWithMarks[]): Value {
  const { marks, division } = value;
  if (marks !== undefined && marks.size > 0) found.push({ path, marks, ...(division && { division }) });
  return rebuild(unmark(value), (child, step) =>
    isUnmarkedPrimitive(child) ? child : strip(child, [...path, step], found),
  );
}

const isUnmarkedPrimitive = ({ data, marks }: Value): boolean =>
  marks === undefined && (data === null || typeof data !== "object");

/** Marks the given paths in a value as sensitive or ephemeral. Paths that do not exist are ignored. */
export function markPaths(value: Value, paths: readonly ValuePathWithMarks[]): Value {
  return paths.reduce(
    (marked, mark) => setPath(marked, mark.path, (inner) => restoreMarks(inner, mark)),
    value,
  );
}

/** A value that is marked for a second reason is wholly sensitive. */
const restoreMarks = (value: Value, { marks, division }: ValuePathWithMarks): Value =>
  division === undefined || value.marks?.size ? withMarks(value, marks) : { ...value, marks, division };

/** Moves the marks of a map or an object to its entries. */
export function markEntries(value: Value): Value {
  const { marks } = value;
  if (!marks?.size || !isEntries(value.data)) return value;
  return rebuild(unmark(value), (entry) => withMarks(entry, marks));
}

/** Checks whether a value or any nested value has the given mark, such as `sensitive`. */
export function containsMark(value: Value, mark: ValueMark): boolean {
  if (value.marks?.has(mark)) return true;
  for (const child of children(value)) if (containsMark(child, mark)) return true;
  return false;
}

/** Checks whether a value or any nested value is sensitive or ephemeral, and therefore must not be displayed. */
export function containsAnyMark(value: Value): boolean {
  if (value.marks !== undefined && value.marks.size > 0) return true;
  if (value.data === null || typeof value.data !== "object") return false;
  if (value.data instanceof CompactEntries) return value.data.slots.some(containsAnyMark);
  for (const child of children(value)) if (containsAnyMark(child)) return true;
  return false;
}

/** Collects the marks (sensitive or ephemeral) from a value and all of its nested values. */
export function marksDeep(value: Value): ReadonlySet<ValueMark> {
  const found = new Set<ValueMark>();
  collect(value, found);
  return found;
}

function collect(value: Value, found: Set<ValueMark>): void {
  for (const mark of value.marks ?? []) found.add(mark);
  for (const child of children(value)) collect(child, found);
}

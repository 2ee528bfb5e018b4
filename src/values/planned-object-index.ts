/**
 * @module Finds the planned objects that a final object is consistent with. Requests of the plugin protocol carry no
 * resource address, so this is the only way to match them with a plan.
 */
import { isEntries } from "./compact-entries.ts";
import { getPath, isElements, isWhollyKnown } from "./nested-values.ts";
import { at, type Path } from "./path.ts";
import { isUnknown, type Value } from "./value.ts";
import { valueKey } from "./value-lookup-key.ts";

/** Returns the items whose planned object can become an object. Identical objects are in their original order. */
export type PlannedObjectIndex<T> = (final: Value) => readonly T[];

/**
 * Indexes items by the known attributes of their planned objects, in which unknown values are wildcards. The instances
 * of a step usually have the same known attributes, so the time of a lookup does not grow with the number of hosts.
 *
 * @param names the attributes and blocks to compare. Default: all of them.
 */
export function indexPlannedObjects<T>(
  items: readonly T[],
  getObject: (item: T) => Value,
  names?: readonly string[],
): PlannedObjectIndex<T> {
  const groups = new Map<
    string,
    { known: readonly Path[]; open: readonly Path[]; items: Map<string, [T, Value][]> }
  >();
  for (const item of items) {
    const object = getObject(item);
    const parts = (names?.map((name) => at(name)) ?? [[]]).flatMap((path) => listParts(object, path));
    const known = parts.filter((path) => isWhollyKnown(getPath(object, path)!));
    const open = parts.filter((path) => !known.includes(path));
    const [shape, key] = [JSON.stringify([known, open]), getLookupKey(object, known)];
    const group = groups.getOrInsertComputed(shape, () => ({ known, open, items: new Map() })).items;
    group.getOrInsert(key, []).push([item, object]);
  }
  return (final) =>
    [...groups.values()].flatMap(({ known, open, items }) =>
      (items.get(getLookupKey(final, known)) ?? [])
        .filter(([, object]) => open.every((path) => canBecome(getPath(object, path)!, getPath(final, path))))
        .map(([item]) => item),
    );
}

/** Splits partly known objects into their attributes. Collections stay whole, because their keys can differ by host. */
function listParts(object: Value, path: Path): readonly Path[] {
  const value = getPath(object, path);
  if (value === undefined || isUnknown(value)) return [];
  if (isWhollyKnown(value) || value.type.kind !== "object" || !isEntries(value.data)) return [path];
  return [...value.data.keys()].flatMap((attribute) => listParts(object, [...path, { attribute }]));
}

const getLookupKey = (object: Value, paths: readonly Path[]): string =>
  valueKey({ ...object, data: paths.flatMap((path) => getPath(object, path) ?? []) });

function canBecome(planned: Value, final: Value | undefined): boolean {
  if (final === undefined) return false;
  if (isWhollyKnown(planned)) return valueKey(planned) === valueKey(final);
  // The order and size of a set may change once an unknown element is known.
  if (isUnknown(planned) || planned.type.kind === "set") return true;
  const [a, b] = [planned.data, final.data];
  if (isElements(a) && isElements(b))
    return a.length === b.length && a.every((one, i) => canBecome(one, b[i]));
  return (
    isEntries(a) &&
    isEntries(b) &&
    a.size === b.size &&
    [...a].every(([key, one]) => canBecome(one, b.get(key)))
  );
}

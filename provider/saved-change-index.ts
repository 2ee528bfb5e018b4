/** @module Finds the saved changes that a final plan is consistent with, without comparing it with each of them. */
import { isEntries } from "../src/values/compact-entries.ts";
import { isElements, isWhollyKnown } from "../src/values/nested-values.ts";
import type { Value } from "../src/values/value.ts";
import { valueKey } from "../src/values/value-lookup-key.ts";
import type { SavedChange } from "./saved-plan-changes.ts";

/** Checks whether a final plan has all the known values of at least one saved change. */
export type SavedChangeIndex = (final: Value) => boolean;

type KeyPath = readonly (string | number)[];

/**
 * Indexes saved changes by their known values. Changes are grouped by the paths of those values, which the instances
 * of a step usually share. A lookup therefore takes time in proportion to the number of steps, not of hosts.
 *
 * @param names the attributes and blocks to compare
 */
export function indexSavedChanges(
  changes: readonly SavedChange[],
  names: readonly string[],
): SavedChangeIndex {
  const groups = new Map<string, { readonly paths: readonly KeyPath[]; readonly keys: Set<string> }>();
  for (const { planned } of changes) {
    const paths = names.flatMap((name) => listKnownPaths(getChild(planned, name), [name]));
    const id = JSON.stringify(paths);
    if (!groups.has(id)) groups.set(id, { paths, keys: new Set() });
    groups.get(id)!.keys.add(getLookupKey(planned, paths));
  }
  return (final) => [...groups.values()].some(({ paths, keys }) => keys.has(getLookupKey(final, paths)));
}

/** Returns the paths of the largest parts of a value that are wholly known. */
function listKnownPaths(value: Value | undefined, path: KeyPath): readonly KeyPath[] {
  if (value === undefined) return [];
  if (isWhollyKnown(value)) return [path];
  const { data, type } = value;
  // The order of a set may change once an unknown element is known.
  if (type.kind === "set" || !(isElements(data) || isEntries(data))) return [];
  return [...data.entries()].flatMap(([key, child]) => listKnownPaths(child, [...path, key]));
}

function getChild(value: Value | undefined, key: string | number): Value | undefined {
  if (value === undefined) return undefined;
  if (typeof key === "number") return isElements(value.data) ? value.data[key] : undefined;
  return isEntries(value.data) ? value.data.get(key) : undefined;
}

const getLookupKey = (object: Value, paths: readonly KeyPath[]): string =>
  valueKey({
    ...object,
    data: paths.flatMap((path) => path.reduce<Value | undefined>(getChild, object) ?? []),
  });

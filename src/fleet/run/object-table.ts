/** @module Stores similar objects, such as those of one step on many hosts, without repeating their common attributes. */
import { CompactEntries } from "../../values/compact-entries.ts";
import type { Value } from "../../values/value.ts";

/** The values of an attribute that differs between the objects. They differ only in `data` if `type` is set. */
type Column = { readonly slot: number } & (
  | { readonly type: Value["type"]; readonly data: readonly Value["data"][] }
  | { readonly type?: undefined; readonly values: readonly Value[] }
);

/** A list of values. Parts are shared only if they are identical, as equal parts are after `decodeGraph`. */
export class ObjectTable {
  /** Only the first object if there are columns, and otherwise all of them. */
  readonly #objects: readonly Value[];
  readonly #columns: readonly Column[] | undefined;
  /** Callers read a change several times in a row, and may compare the results by identity. */
  #latest: { readonly index: number; readonly object: Value } | undefined;

  constructor(objects: readonly Value[]) {
    this.#columns = findColumns(objects);
    this.#objects = this.#columns === undefined ? objects : [objects[0]!];
  }

  /** Returns a value that is equal to the one at this position in the original list. */
  get(index: number): Value {
    if (this.#columns === undefined) return this.#objects[index]!;
    const first = this.#objects[0]!;
    if (this.#columns.length === 0) return first;
    if (this.#latest?.index === index) return this.#latest.object;
    const { layout, slots: common } = first.data as CompactEntries;
    const slots = [...common];
    for (const column of this.#columns)
      slots[column.slot] =
        column.type === undefined ? column.values[index]! : { type: column.type, data: column.data[index]! };
    this.#latest = { index, object: { type: first.type, data: new CompactEntries(layout, slots) } };
    return this.#latest.object;
  }
}

/** Returns the attributes in which the objects differ, or undefined if they differ in anything else. */
function findColumns(objects: readonly Value[]): readonly Column[] | undefined {
  const first = objects[0];
  if (objects.every((object) => object === first)) return [];
  const { data: entries } = first!;
  if (!(entries instanceof CompactEntries) || !differOnlyInData(objects)) return undefined;
  if (!objects.every(({ data }) => data instanceof CompactEntries && data.layout === entries.layout))
    return undefined;
  return entries.slots.flatMap((common, slot): readonly Column[] => {
    const values = objects.map(({ data }) => (data as CompactEntries).slots[slot]!);
    if (values.every((value) => value === common)) return [];
    return differOnlyInData(values)
      ? [{ slot, type: common.type, data: values.map(({ data }) => data) }]
      : [{ slot, values }];
  });
}

const differOnlyInData = (values: readonly Value[]): boolean =>
  values.every(({ type, marks }) => type === values[0]!.type && marks === undefined);

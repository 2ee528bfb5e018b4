/**
 * @module A read-only map for the attributes of resource objects, of which a run holds tens of thousands.
 *
 * A `Map` of thirty attributes uses about a kilobyte, and a copy has to hash every name again. Here, all objects with
 * the same attribute names share one index, so an object is only an array of values.
 */
import type { Value, ValuePayload } from "./value-representation.ts";

/** The attribute names of an object, in order. */
export interface Layout {
  readonly names: readonly string[];
  readonly positions: ReadonlyMap<string, number>;
}

/** The known layouts, by their number of names. */
const layouts: (readonly Layout[] | undefined)[] = [];

/** The limit for the layouts of one size. Each resource type and block needs one or two. */
const maxLayouts = 64;

/** Returns the layout for distinct names. Equal lists of names usually have the same layout object. */
export function getLayout(names: readonly string[]): Layout {
  const candidates = layouts[names.length] ?? [];
  const known = candidates.find((layout) => layout.names.every((name, i) => name === names[i]));
  if (known !== undefined) return known;
  const layout = { names, positions: new Map(names.map((name, position) => [name, position])) };
  layouts[names.length] = [layout, ...candidates.slice(0, maxLayouts - 1)];
  return layout;
}

/** The entries of an object, stored as one value for each name of a shared layout. */
export class CompactEntries implements ReadonlyMap<string, Value> {
  #isKnown: boolean | undefined;
  readonly layout: Layout;
  readonly slots: readonly Value[];

  constructor(layout: Layout, slots: readonly Value[]) {
    this.layout = layout;
    this.slots = slots;
  }

  /** Returns the same entries in the same order. Entries that are already compact are not copied. */
  static from(entries: ReadonlyMap<string, Value>): CompactEntries {
    if (entries instanceof CompactEntries) return entries;
    return new CompactEntries(getLayout([...entries.keys()]), [...entries.values()]);
  }

  /**
   * Checks whether all values are wholly known. The result is remembered, because one object is checked in every phase.
   * @param isWhollyKnown the function of that name in `nested-values.ts`, which depends on this module
   */
  areKnown(isWhollyKnown: (value: Value) => boolean): boolean {
    this.#isKnown ??= this.slots.every(isWhollyKnown);
    return this.#isKnown;
  }

  get size(): number {
    return this.slots.length;
  }

  get(name: string): Value | undefined {
    const position = this.layout.positions.get(name);
    return position === undefined ? undefined : this.slots[position];
  }

  has(name: string): boolean {
    return this.layout.positions.has(name);
  }

  forEach(visit: (value: Value, name: string, map: this) => void): void {
    const { slots, layout } = this;
    for (let i = 0; i < slots.length; i++) visit(slots[i]!, layout.names[i]!, this);
  }

  keys(): MapIterator<string> {
    return this.layout.names.values();
  }

  values(): MapIterator<Value> {
    return this.slots.values();
  }

  entries(): MapIterator<[string, Value]> {
    return this.slots.map((value, i): [string, Value] => [this.layout.names[i]!, value]).values();
  }

  [Symbol.iterator](): MapIterator<[string, Value]> {
    return this.entries();
  }
}

/** Checks whether a value's data consists of named entries, as it does for a known map or object. */
export const isEntries = (data: ValuePayload): data is ReadonlyMap<string, Value> =>
  data instanceof CompactEntries || data instanceof Map;

/** Returns an equal object with compact entries, or the value itself if it is not a known object. */
export const compactObject = (value: Value): Value =>
  value.type.kind === "object" && value.data instanceof Map
    ? { ...value, data: CompactEntries.from(value.data) }
    : value;

/** Returns a copy of the entries in which one name has the given value. The copy of compact entries is compact. */
export function withEntry(
  entries: ReadonlyMap<string, Value>,
  name: string,
  value: Value,
): ReadonlyMap<string, Value> {
  if (entries instanceof CompactEntries && entries.has(name)) {
    const { layout, slots } = entries;
    return new CompactEntries(layout, slots.with(layout.positions.get(name)!, value));
  }
  return new Map(entries).set(name, value);
}

/** Returns a copy of the entries with each value replaced by the result of `change`, or the entries if none changes. */
export function mapEntries(
  entries: ReadonlyMap<string, Value>,
  change: (value: Value, name: string) => Value,
): ReadonlyMap<string, Value> {
  if (entries instanceof CompactEntries) {
    const { layout, slots } = entries;
    const updated = slots.map((value, i) => change(value, layout.names[i]!));
    return updated.every((value, i) => value === slots[i]) ? entries : new CompactEntries(layout, updated);
  }
  let updated: Map<string, Value> | undefined;
  entries.forEach((value, name) => {
    const replacement = change(value, name);
    if (replacement === value) return;
    updated ??= new Map(entries);
    updated.set(name, replacement);
  });
  return updated ?? entries;
}

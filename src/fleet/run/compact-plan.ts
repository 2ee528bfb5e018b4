/** @module Keeps the `before` and `after` objects of a shard's plan in a form that lets a client hold those of all shards. */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import type { Value } from "../../values/value.ts";
import { ObjectTable } from "./object-table.ts";

type Side = "before" | "after";

/** Returns an object of the change at a position in a list. */
type ObjectReader = (side: Side, position: number) => Value;

const reader = Symbol("object reader");
const position = Symbol("position for the object reader");

/** All changes share these getters, because V8 would otherwise give each change a property table of its own. */
const defineSide = (side: Side): PropertyDescriptor => ({
  enumerable: true,
  get(this: { readonly [reader]: ObjectReader; readonly [position]: number }) {
    return this[reader](side, this[position]);
  },
});

const sides = { before: defineSide("before"), after: defineSide("after") };

const isUnchangedStep = ({ role, decision, stored }: PlannedChange): boolean =>
  role === "step" && decision.action === "none" && stored === undefined;

/**
 * Decodes the plan of a shard, and replaces `before` and `after` with getters that return equal values.
 *
 * Only analyzers and the JSON form of a plan read the objects of unchanged steps. If those steps are the majority, they
 * are decoded again from a compressed copy of the text. All other objects are stored in tables, one for each resource.
 */
export function compactPlan(text: string, decode: (text: string) => Plan): Plan {
  const plan = decode(text);
  const compacted = new Map<PlannedChange, PlannedChange>();
  const compact = (changes: readonly PlannedChange[], read: ObjectReader): void => {
    for (const [i, change] of changes.entries()) compacted.set(change, withGetters(change, read, i));
  };
  const unchanged = plan.changes.filter(isUnchangedStep);
  if (unchanged.length > plan.changes.length / 2)
    compact(unchanged, createInflatingReader(deflateRawSync(text, { level: 1 }), decode));
  const others = plan.changes.filter((change) => !compacted.has(change));
  for (const changes of Map.groupBy(others, getResourceAddress).values()) {
    const createTable = (side: Side) => new ObjectTable(changes.map((change) => change[side]));
    compact(changes, createTableReader({ before: createTable("before"), after: createTable("after") }));
  }
  return { ...plan, changes: plan.changes.map((change) => compacted.get(change)!) };
}

function withGetters(change: PlannedChange, read: ObjectReader, index: number): PlannedChange {
  const { before: _, after: __, ...rest } = change;
  Object.defineProperty(rest, reader, { value: read });
  Object.defineProperty(rest, position, { value: index });
  return Object.defineProperties(rest, sides) as PlannedChange;
}

// The readers are created in separate functions, so that their closures do not retain the text or the decoded plan.

const createTableReader =
  (tables: Readonly<Record<Side, ObjectTable>>): ObjectReader =>
  (side, index) =>
    tables[side].get(index);

function createInflatingReader(compressed: Buffer, decode: (text: string) => Plan): ObjectReader {
  let originals: readonly PlannedChange[] | undefined;
  return (side, index) => {
    originals ??= decode(inflateRawSync(compressed).toString()).changes.filter(isUnchangedStep);
    return originals[index]![side];
  };
}

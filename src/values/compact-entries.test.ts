import * as fc from "fast-check";
import { expect, test } from "vitest";
import { CompactEntries, mapEntries, withEntry } from "./compact-entries.ts";
import { stringValue, type Value } from "./value.ts";

type Entries = ReadonlyMap<string, Value>;

const anyName = fc.constantFrom("a", "b", "c", "ssh", "__proto__", "constructor", "");
const anyValue = fc.string({ maxLength: 1 }).map(stringValue);
const anyMap = fc.array(fc.tuple(anyName, anyValue)).map((entries): Entries => new Map(entries));

/** Returns the results of all methods, as arrays so that the order counts. */
function observe(entries: Entries, name: string) {
  const visited: unknown[] = [];
  entries.forEach((value, key) => void visited.push([key, value]));
  const lists = [entries, entries.entries(), entries.keys(), entries.values()].map((list) => [...list]);
  return [entries.size, entries.get(name), entries.has(name), visited, lists];
}

test("behaves like a Map with the same entries", async () => {
  await fc.assert(
    fc.property(anyMap, anyName, (map, name) => {
      expect(observe(CompactEntries.from(map), name)).toEqual(observe(map, name));
    }),
  );
});

test("replaces or adds an entry as Map.set does, without changing the original", async () => {
  await fc.assert(
    fc.property(anyMap, anyName, anyValue, (map, name, value) => {
      const compact = CompactEntries.from(map);
      expect([...withEntry(compact, name, value)]).toEqual([...new Map(map).set(name, value)]);
      expect([...compact]).toEqual([...map]);
    }),
  );
});

test("copies the entries only if a value changes", async () => {
  await fc.assert(
    fc.property(anyMap, anyName, anyValue, fc.boolean(), (map, name, value, isCompact) => {
      const entries = isCompact ? CompactEntries.from(map) : map;
      const mapped = mapEntries(entries, (old, key) => (key === name ? value : old));
      if (map.has(name)) expect([...mapped]).toEqual([...new Map(map).set(name, value)]);
      else expect(mapped).toBe(entries);
    }),
  );
});

test("shares one layout between objects with the same names in the same order", () => {
  const getLayout = (...names: readonly string[]) =>
    CompactEntries.from(new Map(names.map((name) => [name, stringValue(name)]))).layout;
  expect(getLayout("x", "y")).toBe(getLayout("x", "y"));
  expect(getLayout("y", "x").names).toEqual(["y", "x"]);
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { computeTransitiveClosure, sortTopologically } from "./topological-sort.ts";

const graph = (edges: Record<string, string[]>) => new Map(Object.entries(edges));

test("sorts dependencies first and keeps independent nodes in their original order", () => {
  const { names, cycle } = sortTopologically(graph({ c: ["b"], x: [], b: ["a", "missing"], a: [] }));
  expect(names).toEqual(["a", "b", "c", "x"]);
  expect(cycle).toBeUndefined();
});

test("reports a cycle without the nodes that only lead into it", () => {
  const { names, cycle } = sortTopologically(graph({ z: ["a"], a: ["b"], b: ["c"], c: ["a"] }));
  expect(cycle).toEqual(["a", "b", "c"]);
  expect([...names].sort()).toEqual(["a", "b", "c", "z"]);
});

test("reports a self-dependency as a cycle", () => {
  expect(sortTopologically(graph({ a: ["a"] })).cycle).toEqual(["a"]);
});

test("includes indirect dependencies in the transitive closure", () => {
  const chain = graph({ a: [], b: ["a"], c: ["b"] });
  expect(computeTransitiveClosure(chain).get("c")!.list()).toEqual(["a", "b"]);
});

test("finds the same dependencies as a search from each node in any acyclic graph", async () => {
  const edges = fc.array(fc.tuple(fc.nat(15), fc.nat(15)), { maxLength: 40 });
  const names = Array.from({ length: 16 }, (_, i) => `${i}`);
  await fc.assert(
    fc.property(edges, fc.shuffledSubarray(names, { minLength: names.length }), (pairs, order) => {
      const listDirect = (name: string) =>
        pairs.flatMap(([from, to]) => (`${from}` === name && to < from ? `${to}` : []));
      const closure = computeTransitiveClosure(new Map(order.map((name) => [name, listDirect(name)])));
      for (const name of names) {
        const reached = new Set(listDirect(name));
        for (const one of reached) for (const next of listDirect(one)) reached.add(next);
        const found = closure.get(name)!;
        expect(found.list().sort()).toEqual([...reached].sort());
        expect(new Set(names.filter(found.includes))).toEqual(reached);
        expect(found.length).toBe(reached.size);
      }
    }),
  );
});

test("computes the transitive closure of a chain of 100,000 nodes", () => {
  const chain = new Map(Array.from({ length: 100_000 }, (_, i) => [`${i}`, [`${i - 1}`]]));
  expect(computeTransitiveClosure(chain).get("99999")!.length).toBe(99_999);
});

test("sorts a chain of 100,000 nodes without overflowing the stack", () => {
  const chain = new Map(Array.from({ length: 100_000 }, (_, i) => [`${i}`, i === 0 ? [] : [`${i - 1}`]]));
  const upsideDown = new Map([...chain].reverse());
  expect(sortTopologically(upsideDown).names[0]).toBe("0");
});

test("sorts every node after its dependencies in any acyclic graph", async () => {
  const acyclic = fc
    .integer({ min: 1, max: 20 })
    .chain((size) =>
      fc.tuple(
        ...Array.from({ length: size }, (_, i) =>
          fc.subarray(Array.from({ length: i }, (_, j) => `n${j}`)).map((list) => [`n${i}`, list] as const),
        ),
      ),
    );
  await fc.assert(
    fc.property(acyclic, fc.iterator(fc.nat(), { minLength: Infinity }), (edges, random) => {
      const shuffled = new Map([...edges].sort(() => ((random.next().value as number) % 3) - 1));
      const { names, cycle } = sortTopologically(shuffled);
      expect(cycle).toBeUndefined();
      expect(names).toHaveLength(edges.length);
      for (const [name, list] of edges) {
        for (const dependency of list) expect(names.indexOf(dependency)).toBeLessThan(names.indexOf(name));
      }
    }),
  );
});

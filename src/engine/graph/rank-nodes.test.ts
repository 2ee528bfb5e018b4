import { expect, test } from "vitest";
import { rankNodes } from "./rank-nodes.ts";

/** Ranks a graph such as `a:c b c`, in which `a` depends on `c`. */
const rank = (graph: string) =>
  Object.fromEntries(rankNodes(new Map(graph.split(" ").map((node) => [node[0]!, [...node.slice(2)]]))));

test.each([
  ["keeps the order of independent nodes", "b a c", { b: 0, a: 1, c: 2 }],
  ["postpones a node instead of advancing its dependency", "a:c b c d", { b: 0, c: 1, a: 2, d: 3 }],
  ["keeps the order of nodes that become ready together", "a:c b:c c d", { c: 0, a: 1, b: 2, d: 3 }],
  ["gives the nodes of a cycle one rank", "e:c a:b b:cd c:a d f", { d: 0, a: 1, b: 1, c: 1, e: 2, f: 3 }],
])("%s", (_, graph, expected) => {
  expect(rank(graph)).toEqual(expected);
});

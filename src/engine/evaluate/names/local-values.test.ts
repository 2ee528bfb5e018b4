import { expect, test } from "vitest";
import { memoryProject } from "../../testing/memory-project.ts";

/** Applies a chain of local values. In `expression`, `@` stands for the previous one. */
async function applyChain(length: number, expression: string): Promise<readonly string[]> {
  const locals = Array.from({ length }, (_, i) => `v${i + 1} = ${expression.replaceAll("@", `local.v${i}`)}`);
  const project = memoryProject([]);
  project.write(`locals {\nv0 = [1]\n${locals.join("\n")}\n}\noutput "x" {\nvalue = local.v${length}\n}\n`);
  return (await project.apply("one")).problems;
}

test.each([
  [40, "concat(@, @)", "more than 2000000 elements"],
  [40, "[@, @]", "at most 4000000000 nested values"],
  [5000, "[@]", "at most 200 levels deep"],
  [5000, "{ a = @ }", "at most 200 levels deep"],
])("refuses %i local values of the form %s", { timeout: 60_000 }, async (length, expression, limit) => {
  expect((await applyChain(length, expression))[0]).toContain(limit);
});

test("accepts a value at the limit of nesting", async () => {
  expect(await applyChain(199, "[@]")).toEqual([]);
});

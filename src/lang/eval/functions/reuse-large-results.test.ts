import { setImmediate as nextIteration } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { reuseLargeResults } from "./reuse-large-results.ts";

const large = " ".repeat(100_000);

test("decodes each large string once, and a small string every time", () => {
  const decode = vi.fn((source: string) => ({ last: source.at(-1) }));
  const results = [`${large}a`, `${large}b`, `${large}a`, "c", "c"].map(reuseLargeResults(decode));
  expect(results.map(({ last }) => last)).toEqual(["a", "b", "a", "c", "c"]);
  expect(decode).toHaveBeenCalledTimes(4);
});

test("keeps only a few results, and releases them in the next iteration of the event loop", async () => {
  const decode = reuseLargeResults(() => ({}));
  const results = Array.from({ length: 100 }, (_, i) => decode(large + i));
  expect(decode(`${large}0`)).toBe(results[0]);
  expect(decode(`${large}99`)).not.toBe(results[99]);
  await nextIteration();
  expect(decode(`${large}0`)).not.toBe(results[0]);
});

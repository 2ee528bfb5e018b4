import { expect, test, vi } from "vitest";
import { reuseLargeResults } from "./reuse-large-results.ts";

test("decodes each large text once, and a small text every time", () => {
  const decode = vi.fn((text: string) => ({ last: text.at(-1) }));
  const large = " ".repeat(100_000);
  const results = [`${large}a`, `${large}b`, `${large}a`, "c", "c"].map(reuseLargeResults(decode));
  expect(results.map(({ last }) => last)).toEqual(["a", "b", "a", "c", "c"]);
  expect(decode).toHaveBeenCalledTimes(4);
});

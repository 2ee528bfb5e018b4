import { expect, test } from "vitest";
import { sortAndTruncateNames } from "./entries-to-fix-or-purge.ts";

test.each([[["b", "é", "B", "a/b", "a.b"]], [["😀", "\uff21", "z"]]])("sorts %j in byte order", (names) => {
  const expected = names.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  expect(sortAndTruncateNames(names)).toEqual(expected);
});

import { expect, test } from "vitest";
import { checkClock } from "./clock.ts";

test.each([
  ["a slow login", 1090, 1_100_000, undefined],
  ["a small offset", 1020, 1_001_000, undefined],
  ["a fast clock", 1046, 1_001_000, "45s ahead of the controller"],
  ["a slow clock", 399, 1_100_000, "10m behind the controller"],
])("judges %s", (_, hostTime, received, detail) => {
  expect(checkClock({ hostTime, sent: 1_000_000, received })).toMatchObject(detail ? [{ detail }] : []);
});

import { expect, test } from "vitest";
import { parseDuration } from "./duration.ts";

test.each([
  ["30s", 30_000],
  ["5m", 300_000],
  ["1.5h", 5_400_000],
  ["250ms", 250],
  ["1m30s", 90_000],
  ["1h0.5s", 3_600_500],
  ["7", 7000],
  ["0.25", 250],
  ["0", 0],
])("parses %s", (text, milliseconds) => expect(parseDuration(text)).toBe(milliseconds));

test.each(["", "x", "-1s", "1h30", "1d", "1 s", ".s", `${"1".repeat(100)}..`])("rejects %j", (text) =>
  expect(parseDuration(text)).toBeUndefined(),
);

import { expect, test } from "vitest";
import { findOutdatedFiles } from "./later-edits.ts";

const toEdits = (lines: readonly string[]) =>
  lines.map((line) => JSON.stringify({ type: "conn3x_line", path: "/f", settings: { line } }));

test.for([
  [["a"], ["a", "b"], []],
  [["a", "a"], ["a"], []],
  [["a", "b"], ["a"], ["/f"]],
  [["a", "b"], ["b", "a"], ["/f"]],
] as const)("changing the edits %j to %j outdates the files %j", ([before, after, paths]) => {
  expect(findOutdatedFiles(toEdits(before), toEdits(after))).toEqual(paths);
});

import { expect, test } from "vitest";
import { describeLaterEdits, findOutdatedFiles } from "./later-edits.ts";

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

test.for([
  [{ owner: "web" }, {}, 0],
  [{ owner: "web" }, { group: "app" }, 0],
  [{ owner: "web" }, { owner: "app" }, 1],
  [{ owner: "web", mode: "0700" }, {}, 1],
] as const)("without the override %j, a step with %j restores %i paths", ([settings, step, count]) => {
  const later_edits = [JSON.stringify({ type: "conn3x_directory", path: "/d", settings })];
  expect(describeLaterEdits({ later_edits }, step)).toHaveLength(count);
});

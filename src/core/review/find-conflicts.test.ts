/** Tests on which content the edits of one file are compared. */
import { expect, test } from "vitest";
import { declareInstance } from "../testing/declared-instance.ts";
import { findConflicts } from "./find-conflicts.ts";

test.each([
  ["reports two edits that select the same line", "listen 80\n", 1],
  ["accepts them if they select different lines", "listen 80\nlisten 81\n", 0],
  ["accepts them in a saved plan, which omits the content", undefined, 0],
])("%s", (_, text, count) => {
  const currentFiles = text === undefined ? undefined : { "/f": { content: Buffer.from(text) } };
  const steps = [
    declareInstance("line", "a", { path: "/f", line: "listen 80" }),
    declareInstance("line", "b", { path: "/f", regexp: "^listen", line: "listen 443" }),
  ];
  expect(findConflicts(steps.map((step) => ({ ...step, currentFiles })))).toHaveLength(count);
});

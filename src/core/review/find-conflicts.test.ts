/** Tests on which content the edits of one file are compared. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../values/plain-data.ts";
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

function findConflictsAfterMatchBlock(text: string, settings: PlainObject = {}) {
  const path = "/etc/ssh/sshd_config";
  const block = declareInstance("block", "sftp", {
    path,
    name: "a",
    content: "Match User a\n  PermitTTY no",
  });
  const line = declareInstance("line", "tries", { path, line: "MaxAuthTries 3", ...settings }, [
    block.resource,
  ]);
  const currentFiles = { [path]: { content: Buffer.from(text) } };
  return findConflicts([block, line].map((step) => ({ ...step, currentFiles })));
}

test("reports the Match block that an earlier step adds, with advice that resolves the error", () => {
  expect(findConflictsAfterMatchBlock("UsePAM yes\n")).toMatchObject([
    {
      summary: "Cannot edit the file",
      detail: expect.stringMatching(/Match block on line 3 .*insert_before = "\^Match".*\.sftp\b/),
    },
  ]);
  expect(findConflictsAfterMatchBlock("UsePAM yes\n", { insert_before: "^Match" })).toEqual([]);
});

test("leaves a Match block that the file already has to the step's own check", () => {
  expect(findConflictsAfterMatchBlock("Match User b\n")).toEqual([]);
});

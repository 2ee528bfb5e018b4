import { expect, test } from "vitest";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { blockKind } from "./block.ts";

const { edit, planned, imported } = createEditTester(blockKind, {
  name: "a",
  marker: "# {mark} {name}",
  content: "x",
});
const block = "# BEGIN a\nx\n# END a\n";
const other = "# BEGIN a2\ny\n# END a2\n";

test.each([
  ["appends a block after a last line that has no line ending", "1", {}, `1\n${block}`],
  ["does not confuse a block with one whose marker has the same prefix", other, {}, other + block],
  ["uses the file's line endings", "1\r\n", {}, "1\r\n# BEGIN a\r\nx\r\n# END a\r\n"],
  [
    "updates an existing block in place",
    "1\n  # BEGIN a\nold\n\n  # END a\n2",
    {},
    "1\n  # BEGIN a\nx\n  # END a\n2",
  ],
  ["inserts a block at the anchor", "1\n2\n", { insert_before: "^2" }, `1\n${block}2\n`],
  [
    "inserts a block after another block that contains the insert_after match",
    `${other}2\n`,
    { insert_after: "^y" },
    `${other}${block}2\n`,
  ],
  [
    "inserts a block before another block that contains the insert_before match",
    other,
    { insert_before: "^y" },
    block + other,
  ],
  ["keeps the markers if the content is empty", block, { content: "" }, "# BEGIN a\n# END a\n"],
  ["ignores a trailing newline in the content", block, { content: "x\n" }, "unchanged"],
  ["removes the block if its state is absent", `1\n${block}2\n`, { state: "absent" }, "1\n2\n"],
])("%s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

test.each([
  ["# BEGIN a\ntheirs\n", "BEGIN on line 1; END missing"],
  ["# END a\n# BEGIN a\n", "BEGIN on line 2; END on line 1"],
  [block + block, "BEGIN on line 1, 4; END on line 3, 6"],
])("refuses to edit a file with unpaired markers: %j", (text, where) => {
  expect(edit(text)).toContain(where);
  expect(planned(text)).toEqual(["Cannot edit the file"]);
});

test("warns during the plan if the anchor matches no line", () =>
  expect(planned("1\n", { insert_after: "^2" })).toEqual(["Insertion point not found"]));

test("imports the content of a block", () =>
  expect(
    imported("# BEGIN a:b (managed by Conn3x)\nx\n# END a:b (managed by Conn3x)\n", "/f:a:b"),
  ).toMatchObject({ path: "/f", name: "a:b", content: "x\n" }));

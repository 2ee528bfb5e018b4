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
  ["after a last line without an end", "1", {}, `1\n${block}`],
  ["beside a block whose marker begins alike", other, {}, other + block],
  ["with the file's line ends", "1\r\n", {}, "1\r\n# BEGIN a\r\nx\r\n# END a\r\n"],
  ["in its place", "1\n  # BEGIN a\nold\n\n  # END a\n2", {}, "1\n  # BEGIN a\nx\n  # END a\n2"],
  ["at an anchor", "1\n2\n", { insert_before: "^2" }, `1\n${block}2\n`],
  ["after another block, not into it", `${other}2\n`, { insert_after: "^y" }, `${other}${block}2\n`],
  ["before another block, not into it", other, { insert_before: "^y" }, block + other],
  ["empty", block, { content: "" }, "# BEGIN a\n# END a\n"],
  ["not for a last line end", block, { content: "x\n" }, "unchanged"],
  ["away", `1\n${block}2\n`, { state: "absent" }, "1\n2\n"],
])("a block is written %s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

test.each([
  ["# BEGIN a\ntheirs\n", "BEGIN on line 1; END missing"],
  ["# END a\n# BEGIN a\n", "BEGIN on line 2; END on line 1"],
  [block + block, "BEGIN on line 1, 4; END on line 3, 6"],
])("markers that are not one pair are refused: %j", (text, where) => {
  expect(edit(text)).toContain(where);
  expect(planned(text)).toEqual(["Cannot edit the file"]);
});

test("a plan warns of an anchor that matches nothing", () =>
  expect(planned("1\n", { insert_after: "^2" })).toEqual(["Insertion point not found"]));

test("an import reads the content", () =>
  expect(
    imported("# BEGIN a:b (managed by Conn3x)\nx\n# END a:b (managed by Conn3x)\n", "/f:a:b"),
  ).toMatchObject({ path: "/f", name: "a:b", content: "x\n" }));

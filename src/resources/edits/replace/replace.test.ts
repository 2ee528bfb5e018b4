import { expect, test } from "vitest";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { replaceKind } from "./replace.ts";

const { edit, planned } = createEditTester(replaceKind, { regexp: "old", replacement: "new" });

test.each([
  ["every match", "old 😀 old\nold", {}, "new 😀 new\nnew"],
  ["a group before a digit", "port=1\n", { regexp: "^(port=).*$", replacement: "\\180" }, "port=80\n"],
  ["no carriage return", "a=1\r\nb\r\n", { regexp: "^a=.*$", replacement: "a=2" }, "a=2\r\nb\r\n"],
  ["whole lines", "a\n#b\nc\n", { regexp: "^#.*\\n", replacement: "" }, "a\nc\n"],
  ["between its bounds", "} old { old } old", { after: "{", before: "}" }, "} old { new } old"],
  [
    "between bounds that are lines",
    "old\na\nold\nb\nold",
    { after: "^a$", before: "^b$" },
    "old\na\nnew\nb\nold",
  ],
  ["nothing without a bound", "old", { after: "{" }, "unchanged"],
  ["with dollar signs as they are", "old", { replacement: "$1$&" }, "$1$&"],
])("it replaces %s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

test("what would grow in every run is refused in the plan", () => {
  expect(edit("old", { replacement: "older" })).toContain("would change again on every run");
  expect(planned("old", { replacement: "older" })).toEqual(["Cannot edit the file"]);
});

test.each([
  ["old", ["Line will be replaced"]],
  ["new", []],
  ["other", ["No match to replace"]],
])("a plan for %j reports %j", (text, summaries) => expect(planned(text)).toEqual(summaries));

import { expect, test } from "vitest";
import { stringValue } from "../../../values/value.ts";
import { lineText } from "../plan-line.ts";
import { settingLines } from "./setting-lines.ts";

test.each([
  ["a\u00a0b\nc\u00a0d\n", "a b\nc\u00a0d\n", ["- a‹U+00A0›b", "+ a b", "  c\u00a0d"]],
  ["a\u202f \n", "a\n", ["- a‹U+202F›␣", "+ a"]],
  ["a b", "a\u2009b", ['~ content "a b" -> "a‹U+2009›b"']],
  ["a\u00adb", "a\u200db", ["~ content a‹U+00AD›b -> a‹U+200D›b"]],
  ["a\u{e0041}", "👩\u200d💻", ["~ content a‹U+E0041› -> 👩\u200d💻"]],
])("labels the invisible characters that distinguish %j from %j", (before, after, lines) => {
  expect(settingLines("content", stringValue(before), stringValue(after), true).map(lineText)).toEqual(lines);
});

test.each([
  ["conn3x_file", "content", "a\nc", ["\\ No newline at end of file"]],
  ["conn3x_block", "content", "a\nc", []],
  ["conn3x_authorized_key", "key", "a\nc", []],
  ["conn3x_command", "script", "a\nb", ["\\ No newline at end of value"]],
])("reports a missing final newline in %s.%s = %j as %j", (type, name, after, markers) => {
  const lines = settingLines(name, stringValue("a\nb\n"), stringValue(after), true, type);
  expect(lines.map(({ text }) => text).filter((text) => text.startsWith("\\"))).toEqual(markers);
});

test.each(["a\nb", "a\nb\n", "b\na\n"])("shows only the added line if a value changes to %j", (after) => {
  const lines = settingLines("key", stringValue("a"), stringValue(after), true, "conn3x_authorized_key");
  expect(lines.filter(({ mark }) => mark === "+" || mark === "-")).toMatchObject([{ mark: "+", text: "b" }]);
});

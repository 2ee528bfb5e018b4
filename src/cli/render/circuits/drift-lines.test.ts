import { expect, test } from "vitest";
import { toContentPlaceholder } from "../../../revision/content-placeholder.ts";
import type { PropertyChange } from "../../../revision/plan-decision.ts";
import { findDifferences } from "../../../revision/value-differences.ts";
import { withMark } from "../../../values/marks.ts";
import { at } from "../../../values/path.ts";
import { fromPlain, type Plain } from "../../../values/plain-data.ts";
import { listOf, mapOf, setOf, stringType, type Type } from "../../../values/type.ts";
import { boolValue, stringValue, type Value } from "../../../values/value.ts";
import { lineText } from "../plan-line.ts";
import { change } from "../testing/plan-builders.ts";
import { renderDriftBody } from "./drift-lines.ts";

const driftLines = (kind: string, drift: readonly PropertyChange[]) =>
  renderDriftBody(change({ kind, decision: { action: "none", drift } }), false);

/** Renders the drift between two values of a setting. */
function compare(expected: Value, found: Value): string[] {
  const drift = findDifferences(expected, found, at("groups"));
  const [before, after] = [{ groups: expected }, { groups: found }];
  const drifted = change({ kind: "user", before, after, decision: { action: "none", drift } });
  return renderDriftBody(drifted, false).map(lineText);
}

const [list, set, map] = [listOf(stringType), setOf(stringType), mapOf(stringType)];
const many = Array.from({ length: 20 }, (_, i) => `group${i}`);

test.each<[Type, Plain, Plain, string]>([
  [list, ["ops"], ["ops", "sudo"], ': expected ["ops"], found ["ops", "sudo"]'],
  [list, ["a", "b", "c"], ["b", "c"], ': expected ["a", "b", "c"], found ["b", "c"]'],
  [list, ["a", "b"], ["b", "c"], ': expected ["a", "b"], found ["b", "c"]'],
  [list, [], ["sudo"], ': expected [], found ["sudo"]'],
  [set, ["ops"], ["ops", "sudo"], ': expected ["ops"], found ["ops", "sudo"]'],
  [mapOf(list), { k: ["a"] }, { k: ["a", "b"] }, '["k"]: expected ["a"], found ["a", "b"]'],
  [map, { k: "a" }, { k: "a", l: "b" }, '["l"]: expected nothing, found "b"'],
  [map, null, { k: "a" }, " none -> { k = a } (expected -> found)"],
])("reports whole lists and sets, and names the key of a map: case %#", (type, expected, found, text) => {
  expect(compare(fromPlain(expected, type), fromPlain(found, type))).toEqual([`~ groups${text}`]);
});

test.each([list, set])("shows a long $kind as a diff with a legend", (type) => {
  const lines = compare(fromPlain(many, type), fromPlain([...many.slice(1), "sudo"], type));
  expect(lines[0]).toMatch(/^~ groups .*\(- expected, \+ found\)$/);
  expect(lines.filter((one) => /^[-+]/.test(one))).toEqual(["-   group0", "+   sudo"]);
});

test("hides a list whose sensitive element has moved", () => {
  const expected = { type: list, data: [stringValue("a"), secret("hunter2")] };
  expect(compare(expected, fromPlain(["hunter2"], list))).toEqual([
    "~ groups: expected (sensitive value), found (sensitive value)",
  ]);
});

test.each([[[]], [many]])("hides the length of a private element: case %#", (others) => {
  const found = [...others, toContentPlaceholder(Buffer.from("hunter2"))];
  const text = compare(fromPlain([...others, "a"], list), fromPlain(found, list)).join("\n");
  expect(text).toMatch(/another value.*not shown/);
  expect(text).not.toContain("7 bytes");
});

const secret = (text: string) => withMark(stringValue(text), "sensitive");

test.each([
  ["content", secret("a\n"), secret("a\nb\n"), "~ content (sensitive) changes; see -show-sensitive"],
  ["content", secret("a"), secret("bc"), "~ content: expected (sensitive value), found (sensitive value)"],
  ["secret_intact", boolValue(true), boolValue(false), "~ secret_content (sensitive) differs on the host"],
])("reveals no more about a secret than a plan does: %s, case %#", (name, before, after, text) => {
  expect(driftLines("file", [{ path: at(name), before, after }]).map(lineText)).toEqual([text]);
});

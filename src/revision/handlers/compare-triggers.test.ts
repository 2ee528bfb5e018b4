import { describe, expect, test } from "vitest";
import { Unknown } from "../../values/value.ts";
import { areTriggersEquivalent, haveSameRevisions } from "./compare-triggers.ts";

describe("areTriggersEquivalent", () => {
  test.each([
    [["aa"], ["aa"], true],
    [["aa"], ["bb"], false],
    [["aa"], ["aa", "bb"], false],
    [["aa"], [new Unknown()], false],
    [new Unknown(), ["aa"], false],
    [["aa"], null, false],
    [["aa"], [null, "aa", { "web1/git": null }], true],
    [["aa", null], ["aa", "bb"], false],
    [["aa", "bb"], ["aa", null], false],
    [["aa"], ["aa", { "web1/git": new Unknown() }], false],
    [[{ "web1/curl": "aa" }], [{ "web1/curl": "aa" }], true],
    [[{ "web1/curl": "aa" }], [{ "web1/curl": "bb" }], false],
    [[{ "web1/curl": "aa" }], [{ "web1/git": "aa" }], false],
    [[{ "web1/curl": "aa" }], [{ "web1/curl": "aa", "web1/git": "bb" }], false],
    [["aa", { "web1/a/b": "cc" }], ["aa", { "renamed/a/b": "cc" }], true],
  ])("%j and %j: %j", (before, after, same) => {
    expect(areTriggersEquivalent(before, after)).toBe(same);
  });
});

describe("haveSameRevisions", () => {
  const [a, b, adopted, renamed, skipped] = [..."abcd0"].map((digit) => digit.repeat(16)) as [
    string,
    string,
    string,
    string,
    string,
  ];
  const earlier = new Map([
    [adopted, undefined],
    [renamed, a],
  ]);
  const getEarlier = (revision: string) => (earlier.has(revision) ? earlier.get(revision) : revision);

  test.each([
    ["a new order", [a, b], [{ "web1/x": b }, a], true],
    ["a step without a change", [a], [a, adopted], true],
    ["a skipped step", [a, skipped], [null, a], true],
    ["a new name", [a], [renamed], true],
    ["a new name of a step that the handler has not seen", [b], [b, renamed], false],
    ["a change", [a], [a, b], false],
    ["a removal", [a, b], [a], false],
    ["a pending handler", [a, "pending"], [a], false],
    ["other values", ["blue", "green"], ["green", "blue"], false],
  ])("C15: compares the triggers after %s", (_, before, after, expected) => {
    expect(haveSameRevisions(before, after, getEarlier)).toBe(expected);
  });
});

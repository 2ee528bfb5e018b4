import { expect, test } from "vitest";
import { compileFnmatch, hostGlobRegExp, wildcardRegExp } from "./glob.ts";

const dialects = [wildcardRegExp, (pattern: string) => ({ test: compileFnmatch(pattern) }), hostGlobRegExp];

test.each([
  // The last three columns are the results for wildcards, fnmatch and host patterns.
  ["", "", true, true, true],
  ["a*", "a/b\nc", true, true, true],
  ["*a*1*b", "xa1a1bb", true, true, true],
  ["*ab*ba", "aba", false, false, false],
  ["a?", "a", false, false, false],
  ["a.+(b)", "a.+(b)", true, true, true],
  ["a\\*", "a\\b", true, false, true],
  ["[a", "[a", true, true, true],
  ["[a-c]", "b", false, true, true],
  ["[a-c]", "[a-c]", true, false, false],
  ["[!a]", "b", false, true, true],
  ["[^a]", "b", false, true, false],
  ["[*]", "a", false, false, false],
  ["?", "😀", false, false, true],
])("matches %j against %j according to the dialect", (pattern, name, ...expected) => {
  expect(dialects.map((translate) => translate(pattern)?.test(name))).toEqual(expected);
});

test("rejects a host pattern with a reversed range", () => {
  expect(hostGlobRegExp("web[3-1]")).toBeUndefined();
});

test("does not backtrack catastrophically on a pattern with many stars", () => {
  expect(compileFnmatch(`[${"[:alpha:]".repeat(50)}`)("a")).toBe(false);
  for (const translate of dialects)
    expect(translate(`${"*a".repeat(50)}b`)?.test("a".repeat(5000))).toBe(false);
});

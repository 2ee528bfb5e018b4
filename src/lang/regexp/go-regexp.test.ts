import { describe, expect, it } from "vitest";
import { measureCpuSeconds } from "../../../test/support/timing.ts";
import { compileGoRegExp, expandReplacement, type GoMatch, isGoRegExp } from "./go-regexp.ts";

function matches(pattern: string, text: string): readonly GoMatch[] {
  const regExp = compileGoRegExp(pattern);
  if (!isGoRegExp(regExp)) throw new Error(regExp.problem);
  return [...regExp.matches(text)];
}

// The expected results follow the syntax documentation of Go's regexp package. The tests in test/differential compare
// more cases with a real engine.
describe("compileGoRegExp", () => {
  it.each([
    ["(?i)ABC", "xabc", "abc"],
    ["(?s)a.b", "a\nb", "a\nb"],
    ["a.b", "a\nb", undefined],
    ["(?m)^b$", "a\nb\nc", "b"],
    ["^b$", "a\nb", undefined],
    ["\\Aa", "ba", undefined],
    ["a\\z", "a\n", undefined],
    ["x(?i:AB)c", "xabc", "xabc"],
    ["(?U)a+", "aaa", "a"],
    ["[[:alpha:]_]+", "12ab_3", "ab_"],
    ["[[:^digit:]]+", "12ab3", "ab"],
    ["\\pL+", "1éa", "éa"],
    ["\\p{Greek}+", "aαβ", "αβ"],
    ["\\PL", "a1", "1"],
    // Go 1.25 accepts these alternative spellings of Unicode class names.
    ["\\p{latin}+", "1ab", "ab"],
    ["\\P{^LATIN}+", "1ab", "ab"],
    ["\\p{Uppercase Letter}", "aB", "B"],
    ["[\\p{uppercase_letter}1]+", "aB1", "B1"],
    ["\\pl", "1a", "a"],
    ["\\p{lc}", "1a", "a"],
    ["\\p{Any}\\p{any}", "1a", "1a"],
    ["\\p{ascii}+", "éab", "ab"],
    ["[^\\p{ascii}]", "aé", "é"],
    ["\\P{ASCII}", "aé", "é"],
    ["\\p{Old_Italic}|x", "x", "x"],
    ["\\Q\\p{latin}\\E\\p{digit}", "\\p{latin}1", "\\p{latin}1"],
    ["\\\\p{latin}\\p{digit}", "\\p{latin}1", "\\p{latin}1"],
    ["[](?P<a>\\p{digit}]+(?P<a>b)(?P<a>c)", "](?P<a>1bc", "](?P<a>1bc"],
    ["\\Qa.b[\\E+", "a.b[[", "a.b[["],
    ["\\x41\\x{42}", "AB", "AB"],
    ["a{,2}", "a{,2}", "a{,2}"],
    ["[]a]+", "]a", "]a"],
    ["\\s", "\v", undefined],
    ["\\w", "é", undefined],
    [".", "🐈", "🐈"],
  ])("matches %s against %j as Go does", (pattern, text, match) => {
    expect(matches(pattern, text)[0]?.text).toBe(match);
  });

  it.each([
    ["(", "missing closing ) in ("],
    ["[", "missing closing ] in ["],
    ["a**", "invalid nested repetition operator in **"],
    ["[z-a]", "invalid character class range in z-a"],
    ["a{1001}", "invalid repeat count in {1001}"],
    ["\\p{Foo}", "invalid character class range in \\p{Foo}"],
    ["a\\", "trailing backslash at end of expression"],
    // The error must describe the actual mistake, not the valid Go syntax that re2js lacks.
    ["(?P<a>x)(?P<a>y)[", "missing closing ] in ["],
    ["(?P<a>x)(?P<a>y)**", "invalid nested repetition operator in **"],
    ["\\p{letter}(?=a)", "does not support lookaround"],
    ["\\p{letter}[", "missing closing ] in ["],
  ])("rejects %s", (pattern, problem) => {
    expect(compileGoRegExp(pattern)).toEqual({ problem: expect.stringContaining(problem) });
  });

  it.each(["(?=a)", "(?!a)", "(?<=a)b", "(?<!a)b", "(a)\\1"])(
    "explains that %s is not supported in RE2 syntax",
    (pattern) => {
      expect(compileGoRegExp(pattern)).toEqual({
        problem: expect.stringContaining("does not support lookaround"),
      });
    },
  );

  it("matches in linear time", () => {
    const text = `${"a".repeat(100_000)}!`;
    const seconds = measureCpuSeconds(() => {
      expect(matches("^(a+)+$", text)).toEqual([]);
      expect(matches("(a|aa)*b", text)).toEqual([]);
    });
    expect(seconds).toBeLessThan(5);
  });

  it("returns the names and the matched text of capture groups", () => {
    expect(compileGoRegExp("(a)(?P<n>b)?(?:c)")).toMatchObject({ groupNames: [undefined, "n"] });
    expect(matches("(a)(?P<n>b)?", "aab").map(({ groups }) => groups)).toEqual([
      ["a", undefined],
      ["a", "b"],
    ]);
  });

  it("skips an empty match directly after another match, and never splits a surrogate pair", () => {
    expect(matches("a*", "baab").map(({ start, end }) => [start, end])).toEqual([
      [0, 0],
      [1, 3],
      [4, 4],
    ]);
    expect(matches("", "🐈").map(({ start }) => start)).toEqual([0, 2]);
  });
});

describe("expandReplacement", () => {
  it.each([
    ["$1-$2", "a-b"],
    ["${1}x", "ax"],
    ["$1x", ""],
    ["$0", "ab"],
    ["$second", "b"],
    ["$$1", "$1"],
    ["$9", ""],
    ["$", "$"],
    ["${", "${"],
    ["\\1", "\\1"],
  ])("expands %s", (replacement, result) => {
    expect(expandReplacement(replacement, matches("(a)(?P<second>b)", "ab")[0]!)).toBe(result);
  });
});

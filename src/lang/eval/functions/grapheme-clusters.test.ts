import { describe, expect, it } from "vitest";
import { characterCount, firstCharacters, splitCharacters } from "./grapheme-clusters.ts";

describe("splitCharacters", () => {
  const family = "👨‍👩‍👧‍👦";
  it.each([
    ["", []],
    ["ab", ["a", "b"]],
    ["a\r\nb", ["a", "\r\n", "b"]],
    ["e\u0301x", ["e\u0301", "x"]],
    [`${family}🇩🇪🇫🇷`, [family, "🇩🇪", "🇫🇷"]],
  ])("splits %j into grapheme clusters", (text, expected) => {
    expect(splitCharacters(text)).toEqual(expected);
    expect(characterCount(text)).toBe(expected.length);
    expect(firstCharacters(text, 1)).toBe(expected[0] ?? "");
  });

  it("does not split a grapheme cluster at the boundary of a segmentation window", () => {
    for (let before = 1000; before < 1030; before++) {
      const text = `${"a".repeat(before)}${family}${"b".repeat(2000)}`;
      expect(characterCount(text)).toBe(before + 2001);
    }
    expect(characterCount(`a${"\u0301".repeat(5000)}`)).toBe(1);
  });

  it("counts the characters of a very long string without running out of memory", () => {
    expect(characterCount("ab".repeat(1_500_000))).toBe(3_000_000);
    expect(characterCount("é".repeat(300_000))).toBe(300_000);
  });
});

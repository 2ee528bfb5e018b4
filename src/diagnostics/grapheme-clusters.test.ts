import { describe, expect, it } from "vitest";
import { measureCpuSeconds } from "../../test/support/timing.ts";
import { countCharacters, iterateCharacters, takeCharacters } from "./grapheme-clusters.ts";

// The expected values are the characters that `strrev` and `substr` of a real engine use. `split("", x)` does not
// reveal them.
describe("iterateCharacters", () => {
  it.each([
    ["", []],
    ["ab", ["a", "b"]],
    ["a\r\nb", ["a", "\r\n", "b"]],
    ["e\u0301x", ["e\u0301", "x"]],
    ["👨‍👩‍👧🇩🇪", ["👨‍👩‍👧", "🇩🇪"]],
    // KA, VIRAMA; SSA, VOWEL SIGN I
    ["\u0915\u094d\u0937\u093f", ["\u0915\u094d", "\u0937\u093f"]],
    // The first case has a joiner between the consonants, and the second has three consonants.
    ["\u0915\u094d\u200d\u0937", ["\u0915\u094d\u200d", "\u0937"]],
    ["\u0938\u094d\u0924\u094d\u0930", ["\u0938\u094d", "\u0924\u094d", "\u0930"]],
    ["\u0995\u09cd\u09b7x", ["\u0995\u09cd", "\u09b7", "x"]],
    // This Thai vowel is a letter, but it belongs to the same character as its consonant and tone mark.
    ["\u0e19\u0e49\u0e33", ["\u0e19\u0e49\u0e33"]],
    // Hangul jamo
    ["\u1112\u1161\u11ab", ["\u1112\u1161\u11ab"]],
  ])("splits %j into grapheme clusters", (text, expected) => {
    expect([...iterateCharacters(text)]).toEqual(expected);
    expect(countCharacters(text)).toBe(expected.length);
    expect(takeCharacters(text, 1)).toBe(expected[0] ?? "");
  });

  it("does not split a grapheme cluster at the boundary of a chunk", () => {
    for (let before = 495; before < 520; before++) {
      expect(countCharacters(`${"a".repeat(before)}👨‍👩‍👧‍👦${"b".repeat(2000)}`)).toBe(before + 2001);
      expect(countCharacters(`${"a".repeat(before)}\r\nb`)).toBe(before + 2);
    }
    expect(countCharacters(`a${"\u0301".repeat(5000)}`)).toBe(1);
  });

  it("counts the characters of a very long string without running out of memory", () => {
    expect(countCharacters("ab".repeat(1_500_000))).toBe(3_000_000);
    expect(countCharacters("é".repeat(300_000))).toBe(300_000);
  });
});

describe("long runs of joined characters", () => {
  // Each of these sequences is a single character according to Unicode Standard Annex 29.
  it.each([
    ["flag emoji", "\u{1f1e9}\u{1f1ea}"],
    ["family emoji", "\u{1f468}\u200d\u{1f469}\u200d\u{1f467}\u200d\u{1f466}"],
    ["emoji with skin tones", "\u{1f44d}\u{1f3fd}"],
    ["accented letters", "e\u0301"],
    ["letters with thousands of combining marks", `x${"\u0301".repeat(3000)}`],
  ])("counts %s within the time limit", (_, cluster) => {
    const seconds = measureCpuSeconds(() => {
      expect(countCharacters(cluster.repeat(cluster.length > 100 ? 30 : 3000))).toBe(
        cluster.length > 100 ? 30 : 3000,
      );
    });
    // An implementation that segmented the whole string again for each character took 25 s for the family emoji.
    expect(seconds).toBeLessThan(5);
  });
});

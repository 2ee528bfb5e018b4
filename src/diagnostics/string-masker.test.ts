import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { measureCpuSeconds } from "../../test/support/timing.ts";
import { createStringMasker } from "./string-masker.ts";

const mask = "*";
const createMasker = (...texts: readonly string[]) => {
  const hidden = createStringMasker(mask);
  for (const text of texts) hidden.add(text);
  return hidden;
};

describe("masking", () => {
  test.each([
    ["masks every occurrence of a string", ["hunter2"], "a hunter2, hunter2.", "a *, *."],
    [
      "prefers the longer of two strings with the same prefix",
      ["hunt", "hunter2"],
      "hunter2 hunters",
      "* *ers",
    ],
    ["replaces two overlapping strings with one mask", ["abcdef", "defghi"], "-abcdefghi-", "-*-"],
    [
      "masks a string that is contained in another string",
      ["abcdefgh", "cdef"],
      "abcdefgh cdef abcdefg",
      "* * ab*g",
    ],
    ["masks adjacent occurrences separately", ["hunter2"], "hunter2hunter2", "**"],
    ["ignores strings below the minimum length", ["abc"], "abc", "abc"],
    [
      "treats regular expression metacharacters literally",
      [".*+?()[]", "\\d{2}"],
      "x.*+?()[] \\d{2} 42",
      "x* * 42",
    ],
    ["masks strings with newlines and surrogate pairs", ["a\nb🔑c"], "x a\nb🔑c y", "x * y"],
  ])("%s", (_, texts, text, expected) => {
    expect(createMasker(...texts).hide(text)).toBe(expected);
  });

  // The expected result comes from a naive search that marks every character of every occurrence.
  test("masks exactly the occurrences of arbitrary strings", async () => {
    const word = fc.string({ unit: fc.constantFrom("a", "b"), maxLength: 20 });
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 8 }), fc.array(word, { maxLength: 6 }), (texts, parts) => {
        const text = [...texts.slice(0, 3), ...parts].join("");
        const left = new Set<number>();
        for (const one of texts.filter(({ length }) => length >= 4))
          for (let at = text.indexOf(one); at >= 0; at = text.indexOf(one, at + 1))
            for (let i = 0; i < one.length; i++) left.add(at + i);
        const shown = [...text].filter((_, i) => !left.has(i)).join("");
        expect(
          createMasker(...texts)
            .hide(text)
            .replaceAll(mask, ""),
        ).toBe(shown);
      }),
      { numRuns: 2000 },
    );
  });
});

test("masks short strings if the minimum length is lowered", () => {
  const hidden = createStringMasker(mask, 1);
  for (const text of ["a", "ab", "abcd"]) hidden.add(text);
  expect(hidden.hide("a abc abcd b")).toBe("* *c * b");
});

describe("truncated text", () => {
  const secret = "a very long secret, of which a cut leaves the beginning";
  test.each([1, 4, 20, secret.length - 1, secret.length])(
    "masks the first %i characters of a secret at the end",
    (some) => {
      expect(createMasker(secret, "other").hide(`before ${secret.slice(0, some)}`, true)).toBe("before *");
    },
  );

  test("leaves the end unchanged if it is not the start of a secret", () => {
    expect(createMasker(secret, "other").hide("before it", true)).toBe("before it");
    expect(createMasker("other").hide("xx other", true)).toBe("xx *");
  });

  test("reveals no part of a secret at any truncation point", () => {
    const text = `xx ${secret} yy ${secret}`;
    for (let end = 0; end <= text.length; end++) {
      const shown = createMasker(secret).hide(text.slice(0, end), true);
      expect(shown.replaceAll(mask, "")).toMatch(/^(?:x|xx|xx |xx {2}y?y? ?)?$/);
    }
  });
});

test.each([
  ["a 4 MiB string", [`start ${"x".repeat(4 * 2 ** 20)}`]],
  [
    "50,000 strings with a common prefix",
    Array.from({ length: 50_000 }, (_, i) => `the same beginning ${i} the end`),
  ],
  ["50,000 lines", Array.from({ length: 50_000 }, (_, i) => `${i * 7919}`.padStart(9, "0"))],
])("masks %s within the time limit", (_, texts) => {
  const seconds = measureCpuSeconds(() => {
    const hidden = createMasker(...texts);
    const wanted = texts.slice(-100);
    const text = `${"nothing secret, the same beginning ".repeat(2000)}${wanted.join(" - ")} end`;
    const shown = hidden.hide(text, true);
    for (const one of wanted) expect(shown.includes(one)).toBe(false);
    expect(shown.endsWith("* end")).toBe(true);
  });
  expect(seconds).toBeLessThan(5);
});

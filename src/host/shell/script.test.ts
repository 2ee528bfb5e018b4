import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { lines, quote, raw, script } from "./script.ts";

const sh = (text: string): string => execFileSync("/bin/sh", { input: text, encoding: "utf8" });

describe("script", () => {
  it("quotes strings, expands arrays to words, and inserts numbers and scripts verbatim", () => {
    const test = raw("[ -e /x ]");
    expect(script`if ${test}; then rm -f -- ${["a b", "c"]} ${"it's"} ${3}; fi`.text).toBe(
      "if [ -e /x ]; then rm -f -- 'a b' c 'it'\\''s' 3; fi",
    );
  });

  it("preserves backslashes, except those that escape template literal syntax", () => {
    expect(script`printf '%s\n' "\${x%/*}" \`date\` '\$'`.text).toBe(
      "printf '%s\\n' \"$" + "{x%/*}\" `date` '\\$'",
    );
  });

  it("joins scripts with newlines", () => {
    expect(lines([raw("a"), raw("b # c"), raw("d")]).text).toBe("a\nb # c\nd");
  });
});

describe("quote", () => {
  it("produces a single word that the shell parses as the original string", async () => {
    await fc.assert(
      fc.property(
        fc.array(
          fc.string({ unit: "binary" }).filter((s) => !s.includes("\0")),
          { maxLength: 5 },
        ),
        (words) => {
          const printed = sh(`printf '%s|' ${words.map(quote).join(" ")}`);
          expect(printed).toBe(
            words.length === 0 ? "|" : words.map((w) => `${Buffer.from(w).toString()}|`).join(""),
          );
        },
      ),
      { numRuns: 40 },
    );
  });

  it("rejects a string that contains a NUL character", () => {
    expect(() => quote("a\0b")).toThrow(RangeError);
  });

  it("quotes the empty string", () => {
    expect(quote("")).toBe("''");
  });
});

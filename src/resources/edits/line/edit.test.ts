import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { measureCpuSeconds } from "../../../../test/support/timing.ts";
import { joinLines, splitLines } from "../../framework/text/lines.ts";
import { findLine, hasUnwantedLine, type LineEditSettings, removeUnwantedLines, withLine } from "./edit.ts";

const lineSettings = (settings: Partial<LineEditSettings>): LineEditSettings => ({
  line: null,
  regexp: null,
  state: "present",
  backrefs: false,
  insert_after: null,
  insert_before: null,
  ...settings,
});
const editText = (content: string, settings: Partial<LineEditSettings>, before?: string) =>
  withLine(Buffer.from(content), lineSettings(settings), before).toString();

describe("withLine", () => {
  test.each<[string, string, Partial<LineEditSettings>, string]>([
    ["appends the line to the end of the file", "a\nb\n", { line: "c" }, "a\nb\nc\n"],
    ["writes the first line of an empty file", "", { line: "c" }, "c\n"],
    [
      "inserts before the last anchor",
      "a\na\n",
      { line: "c", insert_before: "a", insert_match: "last" },
      "a\nc\na\n",
    ],
    [
      "inserts after the first anchor",
      "a\na\n",
      { line: "c", insert_after: "a", insert_match: "first" },
      "a\nc\na\n",
    ],
    ["adds a missing line ending before appending", "a\nUseDNS no", { line: "c" }, "a\nUseDNS no\nc\n"],
    ["does not change a file that already contains the line", "a\nc\nb\n", { line: "c" }, "a\nc\nb\n"],
    ["recognises the line at the end of the file without a line ending", "a\nc", { line: "c" }, "a\nc"],
    ["replaces the last match", "x=1\nx=2\ny\n", { line: "x=3", regexp: "^x=" }, "x=1\nx=3\ny\n"],
    [
      "replaces a commented-out setting",
      "#Port 22\n",
      { line: "Port 2222", regexp: "^#?Port " },
      "Port 2222\n",
    ],
    [
      "does not add a line ending when it replaces the last line",
      "a\nx=1",
      { line: "x=2", regexp: "^x=" },
      "a\nx=2",
    ],
    ["inserts the line if the pattern does not match", "a\n", { line: "x=2", regexp: "^x=" }, "a\nx=2\n"],
    [
      "does not duplicate an existing line if the pattern does not match",
      "a\nb\n",
      { line: "b", regexp: "^x=" },
      "a\nb\n",
    ],
    [
      "inserts the line after the last match of insert_after",
      "[a]\n1\n[a]\n2\n",
      { line: "0", insert_after: "^\\[a\\]" },
      "[a]\n1\n[a]\n0\n2\n",
    ],
    [
      "inserts the line before the first match of insert_before",
      "a\nb\nb\n",
      { line: "0", insert_before: "^b" },
      "a\n0\nb\nb\n",
    ],
    ["inserts the line at the beginning with BOF", "a\n", { line: "0", insert_before: "BOF" }, "0\na\n"],
    ["inserts the line at the end with EOF", "a\n", { line: "0", insert_after: "EOF" }, "a\n0\n"],
    ["appends the line if the anchor does not match", "a\n", { line: "0", insert_before: "^z" }, "a\n0\n"],
    [
      "inserts the line after a last line that has no line ending",
      "a",
      { line: "0", insert_after: "a" },
      "a\n0\n",
    ],
    ["uses the file's line endings", "a\r\nb\r\n", { line: "c" }, "a\r\nb\r\nc\r\n"],
    [
      "preserves the line ending of a replaced line",
      "a\r\nb\r\n",
      { line: "c", regexp: "^a$" },
      "c\r\nb\r\n",
    ],
    ["supports case-insensitive patterns", "PORT 1\n", { line: "Port 2", regexp: "(?i)^port" }, "Port 2\n"],
  ])("%s", (_, content, settings, result) => {
    expect(editText(content, settings)).toBe(result);
  });

  test("replaces the previously applied line, or appends the line if the previous one is gone", () => {
    expect(editText("a\nold\nb\n", { line: "new" }, "old")).toBe("a\nnew\nb\n");
    expect(editText("a\nb\n", { line: "new" }, "old")).toBe("a\nb\nnew\n");
  });

  test.each<[string, string, Partial<LineEditSettings>, string]>([
    [
      "allows a digit after a reference",
      "host=x\n",
      { regexp: "^(host=).*", line: "\\110.0.0.1" },
      "host=10.0.0.1\n",
    ],
    ["expands an unmatched group to an empty string", "ab\n", { regexp: "^a(x)?b", line: "<\\1>" }, "<>\n"],
    ["expands group 0 to the whole match", "host=x y\n", { regexp: "^host=\\S+", line: "\\0;" }, "host=x;\n"],
    ["expands a named group", "k=v\n", { regexp: "^(?<key>k)=", line: "\\g<key>=w" }, "k=w\n"],
    ["unescapes a double backslash", "k=v\n", { regexp: "^(k)", line: "\\1=\\\\n" }, "k=\\n\n"],
    [
      "inserts nothing if the pattern does not match",
      "a\n",
      { regexp: "^(host=).*", line: "\\1x", insert_after: "a" },
      "a\n",
    ],
  ])("with backrefs, %s", (_, content, settings, result) => {
    expect(editText(content, { ...settings, backrefs: true })).toBe(result);
  });

  test("treats a backreference as literal text without backrefs", () => {
    expect(editText("host=x\n", { regexp: "^(host=).*", line: "\\1y" })).toBe("\\1y\n");
  });

  test("matches pathological patterns without catastrophic backtracking", () => {
    const content = `${"a".repeat(50_000)}!\n`;
    const seconds = measureCpuSeconds(() => {
      for (const regexp of ["^(a+)+$", "^(a|aa)+$", "(a*)*b"]) {
        expect(editText(content, { regexp, line: "x" })).toBe(`${content}x\n`);
        expect(editText(content, { insert_after: regexp, line: "x" })).toBe(`${content}x\n`);
        expect(hasUnwantedLine(Buffer.from(content), lineSettings({ regexp }))).toBe(false);
      }
    });
    expect(seconds).toBeLessThan(10);
  });

  test("preserves bytes that are not valid UTF-8", () => {
    const content = Buffer.from([0xff, 0xfe, 0x0a, 0x00, 0x0a]);
    expect(withLine(content, lineSettings({ line: "x" }), undefined)).toEqual(
      Buffer.concat([content, Buffer.from("x\n")]),
    );
  });
});

describe("findLine", () => {
  test("returns the matching line if it differs from the desired line", () => {
    expect(findLine(Buffer.from("a\nx=1\n"), lineSettings({ line: "x=2", regexp: "^x=" }))).toEqual({
      state: "other",
      index: 1,
      text: "x=1",
      wanted: "x=2",
    });
  });
  test("does not match part of a line", () => {
    expect(findLine(Buffer.from("abc\n"), lineSettings({ line: "b" }))).toEqual({ state: "missing" });
  });
});

describe("removeUnwantedLines", () => {
  test.each<[string, Partial<LineEditSettings>, string]>([
    ["a\nb\na\n", { line: "a" }, "b\n"],
    ["a\nb", { line: "b" }, "a\n"],
    ["x=1\ny\nx=2\n", { regexp: "^x=" }, "y\n"],
  ])("removes all matching lines from %j", (content, settings, result) => {
    expect(hasUnwantedLine(Buffer.from(content), lineSettings(settings))).toBe(true);
    expect(removeUnwantedLines(Buffer.from(content), lineSettings(settings)).toString()).toBe(result);
    expect(hasUnwantedLine(Buffer.from(result), lineSettings(settings))).toBe(false);
  });
});

describe("properties", () => {
  const bytes = fc.array(fc.constantFrom(0x61, 0x62, 0x0a, 0x0d, 0x00, 0xff), { maxLength: 30 });

  test("reproduces the original bytes after splitting and joining lines", async () => {
    await fc.assert(
      fc.property(bytes, (content) => {
        expect(joinLines(splitLines(Buffer.from(content)))).toEqual(Buffer.from(content));
      }),
    );
  });

  test("does not add the line again on a second edit", async () => {
    const settings = fc.record({
      line: fc.constantFrom("a", "ab", "", "b=1"),
      regexp: fc.constantFrom(null, "^a", "b$", "z"),
      insert_after: fc.constantFrom(null, "^b", "EOF"),
    });
    await fc.assert(
      fc.property(bytes, settings, (content, chosen) => {
        const once = withLine(Buffer.from(content), lineSettings(chosen), undefined);
        const again = withLine(once, lineSettings(chosen), undefined);
        // Replacing a line can expose an earlier match of the same pattern, so the second edit may still change the
        // file.
        const settled = findLine(again, lineSettings(chosen)).state;
        if (chosen.regexp === null) expect(again).toEqual(once);
        expect(["up_to_date", "other"]).toContain(settled);
      }),
    );
  });
});

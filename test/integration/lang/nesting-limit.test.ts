import { describe, expect, test } from "vitest";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { parseFile } from "../../../src/lang/hcl/parse/parse.ts";

/** Parses a file and returns each error in the form `LINE: SUMMARY «UNDERLINED TEXT»`. */
function errors(text: string): string[] {
  const file = new SourceFile("test.hcl", text);
  return parseFile(file).diagnostics.map(({ severity, summary, range }) => {
    expect(severity).toBe("error");
    const { start, end } = range!;
    return `${file.lineOf(start)}: ${summary} «${text.slice(start, end)}»`;
  });
}

describe("nesting limit", () => {
  test.each([
    ["[", "]"],
    ["(", ")"],
    ["f(", ")"],
    ["{a=", "}"],
    ['"${', '}"'],
    ["-", ""],
    ["a ? b : ", ""],
    ["[for a in ", " : 1]"],
  ])("limits the nesting depth of %s and %s", (open, close) => {
    const nested = (depth: number): string => `x = ${open.repeat(depth)}1${close.repeat(depth)}\n`;
    expect(errors(nested(200))).toEqual([]);
    expect(errors(nested(100_000)).map((error) => error.slice(3, 19))).toEqual(["Nesting too deep"]);
    expect(errors(`x = ${open.repeat(100_000)}`)).toHaveLength(1);
  });

  test.each([" + 1", ".a", "[0]", ".*", "[*]", " ? 1 : 1"])(
    "reports one error for a very long chain of %s",
    (link) => {
      expect(errors(`x = a${link.repeat(100_000)}\n`)).toHaveLength(1);
    },
  );

  test("reports one error for blocks or directives that are nested too deeply", () => {
    expect(errors("a {\n".repeat(100_000))).toHaveLength(1);
    expect(errors(`x = <<E\n${"%{ if a }".repeat(100_000)}\nE\n`)).toHaveLength(1);
  });
});

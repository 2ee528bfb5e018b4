import { describe, expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { outlineBody } from "./outline.test-helper.ts";
import { parseExpression, parseFile, parseTemplate } from "./parse/parse.ts";

/** Parses a file and returns each error in the form `LINE: SUMMARY «UNDERLINED TEXT»`. */
function errors(text: string): string[] {
  const file = new SourceFile("test.hcl", text);
  return parseFile(file).diagnostics.map(({ severity, summary, range }) => {
    expect(severity).toBe("error");
    const { start, end } = range!;
    return `${file.lineOf(start)}: ${summary} «${text.slice(start, end)}»`;
  });
}

const details = (text: string): string[] =>
  parseFile(new SourceFile("test.hcl", text)).diagnostics.map(({ detail }) => detail);

describe("syntax errors", () => {
  test.each<[text: string, ...wanted: string[]]>([
    ["x 1\n", '1: Missing "=" «1»'],
    ["x: 1\n", '1: Missing "=" «:»'],
    ["x.y = 1\n", '1: Missing "=" «.»'],
    ["x\n", "1: Attribute or block expected «x»"],
    ["x =\n", "1: Missing expression «=»"],
    ["x = 1 +\n", "1: Missing expression «+»"],
    ["x = 1 2\n", "1: Missing newline after attribute «2»"],
    ["x = 1, y = 2\n", "1: Unexpected comma after an attribute «,»"],
    ["x {} y = 1\n", "1: Missing newline after block «y»"],
    ['"x" = 1\n', '1: Invalid quoted name «"»'],
    ["x = 'a'\n", "1: Invalid single quotes «'»"],
    ["x = “a”\n", "1: Invalid typographic quotes «“»"],
    ["x = `a`\n", "1: Invalid backquotes «`»"],
    ["x = 1;\n", "1: Unexpected semicolon «;»"],
    ["x = a & b\n", "1: Unsupported operator «&»"],
    ["x = 2 ** 3\n", "1: Unsupported operator «**»"],
    ["x = ${a}\n", "1: Template sequence outside a string «$»"],
    ["x = 10.0.0.1\n", "1: Invalid number «10.0.0.1»"],
    ["x = a.0.1\n", "1: Invalid index «0.1»"],
    ["x = a.\n", "1: Missing attribute name «.»"],
    ["x = a.*.b.*\n", "1: Nested attribute splat «*»"],
    ["x = a ? b\n", '1: Missing ":" in a conditional expression «b»'],
    [
      "x = a\n  ? b\n  : c\ny = 'd'\n",
      "2: Invalid multi-line expression «?»",
      "4: Invalid single quotes «'»",
    ],
    ["a = 1\nb = 2\na = 3\n", "3: Duplicate attribute «a»"],
    ["}\n", "1: Unexpected closing bracket «}»"],
    ["x = 1]\n", "1: Unexpected closing bracket «]»"],
    ['x "y" = 1\n', '1: Unexpected "=" after block labels «=»'],
    ["x y\n{\n  z = 1\n}\n", '1: Missing "{" «x y»'],
    ["x { a = 1, b = 2 }\n", "1: Invalid single-line block «,»"],
    ["x { y {} }\n", "1: Invalid single-line block «y»"],
    ["x { a = 1\n}\n", "1: Invalid single-line block «1»"],
    ['x "a${b}" {\n}\n', "1: Invalid template sequence in a label «${»"],
    ['x "a {\n}\ny = 1\n', '1: Unterminated string «"»'],
    ["x = a::b\n", "1: Missing function arguments «b»"],
    ["x = f(1 2)\n", "1: Missing comma «2»"],
    ["x = f(a..., b)\n", '1: Unexpected argument after "..." «,»'],
    ["x = [1 2]\n", "1: Missing comma «2»"],
    ["x = { a 1 }\n", '1: Missing "=" in an object «1»'],
    ["x = { a = 1 b = 2 }\n", "1: Missing comma or newline «b»"],
    ["x = (1 2)\n", "1: Missing closing parenthesis «2»"],
    ["x = [for a : b]\n", '1: Missing "in" «:»'],
    ["x = [for a in b]\n", '1: Missing ":" in a for expression «]»'],
    ["x = [for a in b : c => d]\n", "1: Unexpected key in a for expression «c»"],
    ["x = {for a in b : c}\n", "1: Missing key in a for expression «c»"],
    ["x = [for a in b : c...]\n", '1: Unexpected "..." in a for expression «...»'],
    ["x = [\n", "1: Unclosed bracket «[»"],
    ["x = {\n", "1: Unclosed brace «{»"],
    ["x = (\n", "1: Unclosed parenthesis «(»"],
    ["x = f(\n", "1: Unclosed parenthesis «(»"],
    ["x = a[\n", "1: Unclosed bracket «[»"],
    ["/* a\nx = 1\n", "1: Unclosed comment «/*»"],
    ["x = \u00a01\n", "1: Invalid no-break space «\u00a0»"],
    ["x = 1\ry = 2\n", "1: Carriage return without line feed «\r»"],
  ])("reports each error in %j once, at the correct position", (text, ...expected) => {
    expect(errors(text)).toEqual(expected);
  });
});

describe("template syntax errors", () => {
  test.each<[text: string, ...wanted: string[]]>([
    ['x = "abc\ny = 2\nz = "d"\n', '1: Unterminated string «"abc»'],
    ['x = "abc\ndef"\ny = 2\n', '1: Invalid multi-line string «"abc»'],
    ['x = "${a"\ny = 1\n', "1: Unclosed template sequence «${»"],
    [
      'x = "${a b} ${c d}"\n',
      "1: Unexpected text in a template sequence «b»",
      "1: Unexpected text in a template sequence «d»",
    ],
    ['x = "%{ if a }b"\n', "1: Unclosed if directive «%{ if a }»"],
    ['x = "%{ else }"\n', "1: Unexpected else directive «%{ else }»"],
    ['x = "%{ if a }%{ endfor }"\n', "1: Unexpected endfor directive «%{ endfor }»"],
    ['x = "%{ foo }"\n', "1: Invalid template directive «foo»"],
    [
      'x = "\\q\\u12\\ud800"\n',
      "1: Invalid escape sequence «\\q»",
      "1: Invalid escape sequence «\\u12»",
      "1: Invalid escape sequence «\\ud800»",
    ],
    ["x = <<EOT\na\n", "1: Unclosed heredoc «<<EOT»"],
    ["x = <<EOT\na\nEOT", "1: Unclosed heredoc «<<EOT»"],
    ["x = f(<<EOT\na\nEOT)\n", "1: Unclosed heredoc «<<EOT»"],
    ["x = <<EOT \na\nEOT\ny = 1\n", "1: Unexpected text after heredoc marker «<<EOT»"],
    ["x = <<'EOT'\na\nEOT\ny = 1\n", "1: Quoted heredoc marker «<<'EOT'»"],
    ["x = <<EOT\na\rb\nEOT\n", "2: Carriage return without line feed «\r»"],
  ])("reports each error in %j once, at the correct position", (text, ...expected) => {
    expect(errors(text)).toEqual(expected);
  });

  test("explains why a misplaced end marker does not close a heredoc", () => {
    expect(details("x = f(<<EOT\na\nEOT)\n")[0]).toContain("Other text follows the marker on line 3");
    expect(details("x = <<EOT\na\nEOT")[0]).toContain("The file ends immediately after the marker on line 3");
  });
});

describe("error recovery", () => {
  test("reports errors in several items of the same list, object or body", () => {
    const text = [
      "a = [1 2, 3 4, 'x']",
      "b = {",
      "  c = 1 2",
      "  d 3",
      "  e = f(1 2, 3 4)",
      "  g = 5",
      "}",
      'h "i" {',
      "  j = 1 1",
      "  k {",
      "    l = ]",
      "  }",
      "}",
      "m = 6 6",
    ].join("\n");
    expect(errors(text)).toEqual([
      "1: Missing comma «2»",
      "1: Missing comma «4»",
      "1: Invalid single quotes «'»",
      "3: Missing comma or newline «2»",
      '4: Missing "=" in an object «3»',
      "5: Missing comma «2»",
      "5: Missing comma «4»",
      "9: Missing newline after attribute «1»",
      "11: Invalid expression «]»",
      "14: Missing newline after attribute «6»",
    ]);
  });

  test("still parses the attributes that follow an unclosed bracket", () => {
    const text = "a {\n  b = [\n    1,\n  c = 2\n}\nd {\n  e = (1\n  f = 3\n}\ng = 4\n";
    expect(errors(text)).toEqual(["2: Unclosed bracket «[»", "7: Unclosed parenthesis «(»"]);
    const { body } = parseFile(new SourceFile("test.hcl", text));
    expect(outlineBody(body)).toContain("c=2");
    expect(outlineBody(body)).toContain("f=3");
    expect(outlineBody(body)).toContain("g=4");
  });

  test("reports the line of an unclosed block and the likely position of the missing brace", () => {
    expect(errors('a "b" {\n  c = 1\n\nd {\n}\n')).toEqual(['1: Unclosed block «a "b"»']);
    expect(details('a "b" {\n  c = 1\n\nd {\n}\n')[0]).toMatch(
      /on line 1 is never closed.*is missing before line 4/,
    );
    expect(details("a {\n  b {\n    c = 1\n\n  d = 2\n}\ne {\n}\n")[0]).toMatch(
      /"{" on line 2 .* "}" on line 6/,
    );
  });

  test("keeps the valid items of a file that has errors", () => {
    const { body } = parseFile(new SourceFile("test.hcl", "a = 1\nb = \nc {\n  d = 2\n  e 3\n}\nf = 4\n"));
    expect(outlineBody(body)).toBe("a=1; b=NOT UNDERSTOOD; c{d=2}; f=4");
  });
});

test("ends the detail of every error with a full stop", () => {
  expect(details("a\nb = \nc 1\n'\nd = [\n")).toEqual(Array(4).fill(expect.stringMatching(/\.$/)));
});

test("requires a standalone expression or template to end exactly at the end of its input", () => {
  const summaries = (text: string): string[] =>
    parseExpression(new SourceFile("x", text)).diagnostics.map(({ summary }) => summary);
  expect(summaries("1 2")).toEqual(["Extra characters after expression"]);
  expect(summaries("")).toEqual(["Missing expression"]);
  expect(summaries("1\n\n")).toEqual([]);
  const { diagnostics } = parseTemplate(new SourceFile("x", "a ${b"));
  expect(diagnostics.map(({ summary }) => summary)).toEqual(["Unclosed template sequence"]);
});

import { describe, expect, test } from "vitest";
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseExpression, parseFile } from "../parse/parse.ts";
import type { Expression } from "../syntax-tree.ts";
import { printBody, printExpression } from "./print.ts";

function reparse(text: string): string {
  const { body, diagnostics } = parseFile(new SourceFile("test.hcl", text));
  expect(diagnostics).toEqual([]);
  return printBody(body);
}

const reprint = (text: string): string => {
  const { expression, diagnostics } = parseExpression(new SourceFile("test.hcl", text));
  expect(diagnostics).toEqual([]);
  return printExpression(expression);
};

const emptyRange = { file: new SourceFile("", ""), start: 0, end: 0 };
const name = (text: string): Expression => ({ kind: "variable", name: text, ...emptyRange });

describe("expressions", () => {
  test.each([
    ["a.b[0].c", "a.b[0].c"],
    ["a . 0 . b", "a.0.b"],
    ["a [*] . b [ * ] . c", "a[*].b[*].c"],
    ["a.*.b[0]", "a.*.b[0]"],
    ["- a+! b", "-a + !b"],
    ["a?b:c?d:e", "a ? b : c ? d : e"],
    ["f(a,b...)", "f(a, b...)"],
    ["[1,2,\n3]", "[1, 2, 3]"],
    ["f({a=1,b=2})", "f({ a = 1, b = 2 })"],
    ["[for k,v in m:v if k]", "[for k, v in m : v if k]"],
    ["{for k in m:k=>k...}", "{ for k in m : k => k... }"],
    ['"a${ b }%{ if c }d%{ else }e%{ endif }"', '"a${b}%{if c}d%{else}e%{endif}"'],
    ['{ "for" = 1 }', '{ "for" = 1 }'],
    ['"\\u0024${a}"', '"\\u0024${a}"'],
    ['" ${~ a}"', '" ${~a}"'],
  ])("prints %s in the canonical style", (text, expected) => {
    expect(reprint(text)).toBe(expected);
  });

  test("parenthesises an operand whose precedence is lower than its context requires", () => {
    const sum: Expression = {
      kind: "binary",
      operator: "+",
      left: name("a"),
      right: name("b"),
      ...emptyRange,
    };
    const choice: Expression = {
      kind: "conditional",
      condition: name("c"),
      then: sum,
      otherwise: sum,
      ...emptyRange,
    };
    expect(printExpression({ kind: "binary", operator: "*", left: sum, right: sum, ...emptyRange })).toBe(
      "(a + b) * (a + b)",
    );
    expect(printExpression({ kind: "binary", operator: "-", left: sum, right: sum, ...emptyRange })).toBe(
      "a + b - (a + b)",
    );
    expect(printExpression({ kind: "unary", operator: "-", operand: sum, ...emptyRange })).toBe("-(a + b)");
    expect(printExpression({ kind: "index", collection: sum, key: sum, legacy: false, ...emptyRange })).toBe(
      "(a + b)[a + b]",
    );
    expect(printExpression({ ...choice, condition: choice })).toBe("(c ? a + b : a + b) ? a + b : a + b");
  });

  test("parenthesises a splat or number that would absorb the following access", () => {
    const splat: Expression = { kind: "splat", form: "full", source: name("a"), steps: [], ...emptyRange };
    const access = (object: Expression): string =>
      printExpression({ kind: "attributeAccess", object, name: "b", nameRange: emptyRange, ...emptyRange });
    expect(access(splat)).toBe("(a[*]).b");
    expect(access({ ...splat, form: "attribute" })).toBe("(a.*).b");
    expect(access({ kind: "number", text: "1", ...emptyRange })).toBe("(1).b");
  });
});

test("quotes keys and attribute names that are not valid identifiers", () => {
  const key = (text: string): string =>
    printExpression({ kind: "object", items: [{ key: name(text), value: name("v") }], ...emptyRange });
  expect(key("a-b")).toBe("{ a-b = v }");
  expect(key("a b")).toBe('{ "a b" = v }');
  expect(key("${a}")).toBe('{ "$${a}" = v }');
  expect(key("null")).toBe('{ "null" = v }');
  expect(key("for")).toBe('{ "for" = v }');
  const access = {
    kind: "attributeAccess",
    object: name("a"),
    name: "b c",
    nameRange: emptyRange,
    ...emptyRange,
  } as const;
  expect(printExpression(access)).toBe('a["b c"]');
});

describe("bodies", () => {
  test("separates blocks with blank lines, aligns attributes and prints one object item per line", () => {
    const text = 'a=1\nbcd={x=1,yy={z=2}}\nb "l" {\nc=[{d=1},2]\n}\ne {\n}\nf=2';
    expect(reparse(text)).toBe(
      [
        "a = 1",
        "bcd = {",
        "  x = 1",
        "  yy = {",
        "    z = 2",
        "  }",
        "}",
        "",
        'b "l" {',
        "  c = [{ d = 1 }, 2]",
        "}",
        "",
        "e {",
        "}",
        "",
        "f = 2",
        "",
      ].join("\n"),
    );
  });

  test("preserves heredocs and indents <<- heredocs with the surrounding code", () => {
    const text = "a {\nb = <<EOT\n  x\nEOT\nc = f(<<-EOT\n y\n   ${z}\n\n EOT\n, 1)\n}\n";
    expect(reparse(text)).toBe(
      "a {\n  b = <<EOT\n  x\nEOT\n  c = f(<<-EOT\n    y\n      ${z}\n\n  EOT\n  , 1)\n}\n",
    );
  });

  test("keeps a long interpolation in a heredoc on one line, so that the next argument stays indented", () => {
    const text = `a {\n  b = <<-EOT\n    \${f("${"x".repeat(100)}", { c = { d = 1 } })}\n  EOT\n  e = 1\n}\n`;
    expect(reparse(text)).toBe(text);
  });

  test("prints a quoted string if a heredoc cannot represent the value", () => {
    const heredoc = (value: string): Expression => ({
      kind: "template",
      form: "heredoc",
      heredoc: { marker: "EOT", indented: true },
      parts: [{ kind: "literal", value, ...emptyRange }],
      ...emptyRange,
    });
    expect(printExpression(heredoc("a\n"))).toBe("<<-EOT\n  a\nEOT");
    expect(printExpression(heredoc("no line end"))).toBe('"no line end"');
    expect(printExpression(heredoc("a\nEOT\n"))).toBe('"a\\nEOT\\n"');
    expect(printExpression(heredoc("  a\n"))).toBe('"  a\\n"');
    expect(printExpression(heredoc("a\rb\n"))).toBe('"a\\rb\\n"');
  });

  test("quotes labels and unwraps single interpolations, as tofu fmt does", () => {
    expect(reparse('a b {\nc = "${d}"\n}\n')).toBe('a "b" {\n  c = d\n}\n');
  });

  test("prints an expression that is nested almost as deeply as the parser allows", () => {
    const text = (depth: number): string => `${"[".repeat(depth)}${"]".repeat(depth)}`;
    const { expression } = parseExpression(new SourceFile("test.hcl", text(450)));
    expect(printExpression(expression).replace(/[\s,]/g, "")).toBe(text(450));
  });
});

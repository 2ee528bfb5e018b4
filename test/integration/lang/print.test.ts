import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { formatText } from "../../../src/lang/hcl/format/format.ts";
import { outline, outlineBody } from "../../../src/lang/hcl/outline.test-helper.ts";
import { parseExpression, parseFile } from "../../../src/lang/hcl/parse/parse.ts";
import { printBody, printExpression } from "../../../src/lang/hcl/print/print.ts";
import type { Expression, HclBody } from "../../../src/lang/hcl/syntax-tree.ts";
import { bodies, expressions } from "../../differential/hcl-trees.ts";

/** Removes the details of a tree that do not affect its value: parentheses, and whether a template is a heredoc. */
function normalizeTree(node: unknown): unknown {
  if (typeof node !== "object" || node === null || node instanceof SourceFile) return node;
  if (Array.isArray(node)) return node.map(normalizeTree);
  const fields = Object.entries(node).map(([key, value]) => [key, normalizeTree(value)]);
  const { kind, inner, heredoc: _, ...rest } = Object.fromEntries(fields);
  if (kind === "parentheses") return inner;
  return kind === "template" ? { ...rest, kind, form: "quoted" } : { ...rest, kind };
}
const outlineNormalizedExpression = (expression: Expression): string =>
  outline(normalizeTree(expression) as Expression);
const outlineNormalizedBody = (body: HclBody): string => outlineBody(normalizeTree(body) as HclBody);

describe("properties", () => {
  test("parses a printed expression back to an equivalent tree", async () => {
    await fc.assert(
      fc.property(expressions, (expression) => {
        const { expression: parsed, diagnostics } = parseExpression(
          new SourceFile("test.hcl", `${printExpression(expression)}\n`),
        );
        expect(diagnostics).toEqual([]);
        expect(outlineNormalizedExpression(parsed)).toBe(outlineNormalizedExpression(expression));
      }),
      { numRuns: 500 },
    );
  });

  test("prints a body in the canonical style and parses it back to an equivalent tree", async () => {
    await fc.assert(
      fc.property(bodies, (body) => {
        const text = printBody(body);
        const { body: parsed, diagnostics } = parseFile(new SourceFile("test.hcl", text));
        expect(diagnostics).toEqual([]);
        expect(outlineNormalizedBody(parsed)).toBe(outlineNormalizedBody(body));
        expect(formatText(text)).toBe(text);
      }),
      { numRuns: 300 },
    );
  });

  test("formats arbitrary input idempotently and without crashing", async () => {
    const fragments = fc.constantFrom(
      ..."a 1 = { } [ ] ( ) \" ${ %{ ~} , . : ? + - ! < <<EOT\n EOT\n # \n if for in else endif \\ $ % \r\n /* */ ' ... =>".split(
        " ",
      ),
    );
    await fc.assert(
      fc.property(fc.array(fragments, { maxLength: 40 }), (pieces) => {
        const text = pieces.join(" ");
        const once = formatText(text);
        expect(formatText(once)).toBe(once);
      }),
      { numRuns: 2000 },
    );
  });
});

test("prints a template with more parts than JavaScript allows as call arguments", () => {
  const text = `"${"${a} ".repeat(200_000)}"`;
  const { expression, diagnostics } = parseExpression(new SourceFile("x", text));
  expect(diagnostics).toEqual([]);
  expect(printExpression(expression)).toBe(text);
});

/** @module Derives variants with sensitive and unknown arguments from a function call with literal arguments. */
import { hasErrors } from "../../../src/diagnostics/diagnostic.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { parseExpression } from "../../../src/lang/hcl/parse/parse.ts";
import type { Expression, FunctionCall } from "../../../src/lang/hcl/syntax-tree.ts";

/**
 * Returns an expression for an unknown value of the same type as `text`. The length of a collection is also unknown.
 */
function unknown(text: string): string {
  const other = text.startsWith("tolist(")
    ? `slice(${text}, 0, 0)`
    : text.startsWith("toset(")
      ? `setunion(${text}, [9])`
      : text.startsWith("tomap(")
        ? `merge(${text}, tomap({ zz = ${text}["a"] }))`
        : text;
  return `(local.bool ? ${text} : ${other})`;
}
const secret = (text: string): string => `sensitive(${text})`;

/** Parses a function call. Returns undefined unless it has arguments and all of them are literals. */
export function literalCall(text: string): FunctionCall | undefined {
  const { expression, diagnostics } = parseExpression(new SourceFile("expression", text));
  return !hasErrors(diagnostics) &&
    expression.kind === "call" &&
    !expression.expandFinal &&
    expression.args.length > 0 &&
    expression.args.every(isLiteral)
    ? expression
    : undefined;
}

function isLiteral(expression: Expression): boolean {
  switch (expression.kind) {
    case "number":
    case "keyword":
      return true;
    case "template":
      return !sourceText(expression).includes("${");
    case "unary":
      return isLiteral(expression.operand);
    case "tuple":
      return expression.items.every(isLiteral);
    case "object":
      return expression.items.every(({ value }) => isLiteral(value));
    case "call":
      return /^to(list|set|map)$/.test(expression.name) && expression.args.every(isLiteral);
    default:
      return false;
  }
}

const sourceText = ({ file, start, end }: Expression): string => file.text.slice(start, end);

/** Returns the direct elements of a collection literal. */
function listElements(expression: Expression): readonly Expression[] {
  switch (expression.kind) {
    case "tuple":
      return expression.items;
    case "object":
      return expression.items.map(({ value }) => value);
    case "call":
      return expression.args.flatMap(listElements);
    default:
      return [];
  }
}

/**
 * Returns variants of a call in which arguments or their elements are sensitive, unknown or both, singly and in pairs.
 */
export function buildVariants(call: FunctionCall): readonly string[] {
  const { text } = call.file;
  const replaced = (edits: readonly (readonly [Expression, (text: string) => string])[]): string =>
    [...edits]
      .sort(([a], [b]) => b.start - a.start)
      .reduce(
        (all, [part, edit]) => all.slice(0, part.start) + edit(sourceText(part)) + all.slice(part.end),
        text,
      );
  const both = (part: string): string => secret(unknown(part));
  const { args } = call;
  const variants = args.flatMap((argument, i) => {
    const others = args.filter((_, j) => j !== i);
    const elements = listElements(argument);
    const inner = elements.flatMap(listElements);
    const [first, second] = elements;
    return [
      replaced([[argument, secret]]),
      replaced([[argument, unknown]]),
      replaced([[argument, both]]),
      ...others.map((other) =>
        replaced([
          [argument, secret],
          [other, unknown],
        ]),
      ),
      ...others.map((other) =>
        replaced([
          [argument, both],
          [other, secret],
        ]),
      ),
      ...(first === undefined
        ? []
        : [
            replaced([[first, secret]]),
            replaced([[first, unknown]]),
            replaced([[first, both]]),
            ...others.map((other) =>
              replaced([
                [first, secret],
                [other, unknown],
              ]),
            ),
          ]),
      ...(first === undefined || second === undefined
        ? []
        : [
            replaced([
              [first, secret],
              [second, unknown],
            ]),
            replaced([
              [first, unknown],
              [second, secret],
            ]),
            replaced([[second, both]]),
          ]),
      ...(inner[0] === undefined ? [] : [replaced([[inner[0], both]]), replaced([[inner[0], secret]])]),
    ];
  });
  return [...new Set(variants)];
}

/**
 * @module Converts expressions to OpenTofu's JSON syntax. An expression becomes plain JSON if that is equivalent, and a
 * string template otherwise.
 *
 * Source: HCL JSON Syntax Specification, "Expressions".
 */
import { printExpression } from "../../lang/hcl/print/print.ts";
import type {
  Expression,
  ObjectExpression,
  TemplateExpression,
  TemplatePart,
} from "../../lang/hcl/syntax-tree.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { literalKey, literalString } from "../hosts/literal-expressions.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";

/**
 * Converts an ordinary expression to OpenTofu's JSON syntax. OpenTofu interprets every string in the result as a
 * template.
 */
export function expressionToJson(expression: Expression): Json<number> {
  switch (expression.kind) {
    case "keyword":
      return expression.value;
    case "number":
      return numberToJson(expression.text) ?? formatInterpolation(expression);
    case "template":
      return formatTemplate(expression);
    case "tuple":
      return expression.items.map(expressionToJson);
    case "object":
      return objectToJson(expression, escapeSequences, expressionToJson);
    case "meant":
      return expressionToJson(expression.written);
    default:
      return formatInterpolation(expression);
  }
}

/**
 * Converts a constant, such as a variable's default, to OpenTofu's JSON syntax. OpenTofu reads these strings literally
 * rather than as templates.
 */
export function staticValueToJson(expression: Expression): Json<number> {
  const text = literalString(expression);
  if (text !== undefined) return text;
  if (expression.kind === "tuple") return expression.items.map(staticValueToJson);
  if (expression.kind === "object") return objectToJson(expression, (key) => key, staticValueToJson);
  return expressionToJson(expression);
}

/**
 * Converts a reference or type constraint to a JSON string with its source text. Lists and objects are converted
 * recursively.
 */
export function referenceToJson(expression: Expression): Json<number> {
  if (expression.kind === "tuple") return expression.items.map(referenceToJson);
  if (expression.kind === "object") return objectToJson(expression, (key) => key, referenceToJson);
  return literalString(expression) ?? printExpression(expression);
}

function objectToJson(
  { items }: ObjectExpression,
  literal: (key: string) => string,
  value: (expression: Expression) => Json<number>,
): Json<number> {
  return Object.fromEntries(
    items.map((item) => {
      const key = literalKey(item.key);
      return [key === undefined ? formatInterpolation(item.key) : literal(key), value(item.value)];
    }),
  );
}

const formatInterpolation = (expression: Expression): string =>
  `\${${printExpression(rewriteExpression(expression, quoteHeredoc))}}`;

/** Converts a heredoc to a quoted template, so that the output is the same for both syntaxes of the source. */
function quoteHeredoc(node: Expression): Expression | undefined {
  if (node.kind !== "template" || node.form !== "heredoc") return undefined;
  const { heredoc: _, ...template } = node;
  return { ...template, form: "quoted" };
}

/**
 * Converts a number literal to a JSON number if its text stays exactly the same. Returns undefined for `0755`, `1E-3`
 * and numbers that would lose digits.
 */
function numberToJson(text: string): number | undefined {
  const number = Number(text);
  return String(number) === text && Number.isFinite(number) ? number : undefined;
}

/**
 * Escapes literal text for use in a JSON template. A carriage return without a following newline becomes an
 * interpolation, because HCL would otherwise treat the rest of the template as literal text.
 */
const escapeSequences = (text: string): string =>
  text.replace(/[$%](?=\{)/g, "$&$&").replace(/(?<![$%])([$%]*)\r(?!\n)/g, '${"$1\\r"}');

/**
 * Formats a template without quotes, as the JSON syntax requires. The parser has already applied the `~` strip markers.
 */
function formatTemplate({ parts }: TemplateExpression): string {
  return joinParts(parts);
}

function joinParts(parts: readonly TemplatePart[]): string {
  return parts
    .map((part, index) => {
      if (part.kind !== "literal") return formatSequence(part);
      const text = escapeSequences(part.value);
      const next = parts[index + 1];
      if (next === undefined) return text;
      // A literal `$` directly before `${` would form the escape sequence `$${`, so emit it as an interpolation. The
      // same applies to `%` before `%{`.
      return text.replace(next.kind === "interpolation" ? /(?<!\$)\$+$/ : /(?<!%)%+$/, '${"$&"}');
    })
    .join("");
}

function formatSequence(part: Exclude<TemplatePart, { kind: "literal" }>): string {
  switch (part.kind) {
    case "interpolation":
      return formatInterpolation(part.expression);
    case "if": {
      const otherwise = part.otherwise === undefined ? "" : `%{ else }${joinParts(part.otherwise)}`;
      return `%{ if ${printExpression(part.condition)} }${joinParts(part.then)}${otherwise}%{ endif }`;
    }
    case "for": {
      const names = part.keyName === undefined ? part.valueName : `${part.keyName}, ${part.valueName}`;
      return `%{ for ${names} in ${printExpression(part.collection)} }${joinParts(part.body)}%{ endfor }`;
    }
  }
}

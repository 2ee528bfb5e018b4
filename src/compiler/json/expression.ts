/**
 * @module Converts JSON values to HCL expressions.
 *
 * Source: HCL JSON Syntax Specification, "Expressions".
 */

import type { Diagnostic, DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { SourceFile, type SourceRange } from "../../diagnostics/source.ts";
import { parseExpression, parseTemplate } from "../../lang/hcl/parse/parse.ts";
import type { Expression, ObjectItem, TemplateExpression } from "../../lang/hcl/syntax-tree.ts";
import { isIdentifier } from "../../values/lexical-rules.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { JsonStringInterpretation } from "./string-interpretation.ts";
import type { JsonNode, JsonString } from "./tree.ts";

export function expressionFromJson(
  node: JsonNode,
  form: JsonStringInterpretation,
  report: DiagnosticCallback,
): Expression {
  const range: SourceRange = { file: node.file, start: node.start, end: node.end };
  switch (node.kind) {
    case "keyword":
      return { kind: "keyword", value: node.value, ...range };
    case "number": {
      const literal: Expression = { kind: "number", text: node.text.replace(/^-/, ""), ...range };
      return node.text.startsWith("-")
        ? { kind: "unary", operator: "-", operand: literal, ...range }
        : literal;
    }
    case "string":
      return expressionFromString(node, form, report);
    case "array":
      return {
        kind: "tuple",
        items: node.items.map((item) => expressionFromJson(item, form, report)),
        ...range,
      };
    case "object":
      return {
        kind: "object",
        items: node.members.map(
          ({ key, value }): ObjectItem => ({
            key: expressionFromKey(key, form, report),
            value: expressionFromJson(value, form, report),
          }),
        ),
        ...range,
      };
  }
}

function expressionFromString(
  node: JsonString,
  form: JsonStringInterpretation,
  report: DiagnosticCallback,
): Expression {
  const stringSource = new SourceFile(node.file.name, node.value);
  if (form === "static") return buildAt(node).string(node.value);
  if (form === "reference") {
    const { expression, diagnostics } = parseExpression(stringSource);
    reportAtFilePositions(diagnostics, node, stringSource, report);
    return locateInFile(expression, node, stringSource);
  }
  const { parts, diagnostics } = parseTemplate(stringSource);
  reportAtFilePositions(diagnostics, node, stringSource, report);
  const { file, start, end } = node;
  const template: TemplateExpression = { kind: "template", form: "quoted", parts, file, start, end };
  const located = locateInFile(template, node, stringSource);
  // A template that consists only of "${x}" evaluates to x without converting it to a string.
  const [only, second] = located.parts;
  return only?.kind === "interpolation" && second === undefined ? only.expression : located;
}

/**
 * Converts an object key to an expression. A key that is a valid identifier produces the same tree as a bare key in
 * HCL.
 */
function expressionFromKey(
  key: JsonString,
  form: JsonStringInterpretation,
  report: DiagnosticCallback,
): Expression {
  if (isIdentifier(key.value) && key.value !== "for") return buildAt(key).path(key.value);
  const expression = expressionFromString(key, form === "evaluated" ? "evaluated" : "static", report);
  return expression.kind === "variable" ? buildAt(key).parentheses(expression) : expression;
}

/** Reports diagnostics from parsing a JSON string, with their ranges translated to positions in the file. */
function reportAtFilePositions(
  diagnostics: readonly Diagnostic[],
  node: JsonString,
  stringSource: SourceFile,
  report: DiagnosticCallback,
): void {
  for (const diagnostic of diagnostics) report(locateInFile(diagnostic, node, stringSource));
}

/** Copies a tree or diagnostic, translating each range within a JSON string to its position in the enclosing file. */
function locateInFile<T>(value: T, node: JsonString, stringSource: SourceFile): T {
  const relocate = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(relocate);
    if (typeof part !== "object" || part === null || part === node.file) return part;
    const copy: Record<string, unknown> = {};
    for (const [name, member] of Object.entries(part)) copy[name] = relocate(member);
    if ("file" in part && part.file === stringSource) {
      const { start, end } = part as SourceRange;
      Object.assign(copy, {
        file: node.file,
        start: toFileOffset(node, start),
        end: toFileOffset(node, end),
      });
    }
    return copy;
  };
  return relocate(value) as T;
}

const toFileOffset = (node: JsonString, offset: number): number =>
  node.offsets[Math.min(offset, node.offsets.length - 1)]!;

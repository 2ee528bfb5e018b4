/**
 * @module Prints templates. A heredoc is printed as a heredoc if that preserves its value, and as a quoted string
 * otherwise.
 */
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseExpression } from "../parse/parse.ts";
import { isWhiteSpace } from "../scan/characters.ts";
import type { Expression, TemplateExpression, TemplatePart, TemplateStripMarkers } from "../syntax-tree.ts";
import { enclose, joinFragments, type PrintedFragment } from "./print-fragment.ts";
import { escapeQuoted } from "./quote.ts";

type ExpressionPrinter = (expression: Expression) => PrintedFragment;

/**
 * A piece of literal text, or a single `${…}` or `%{…}` sequence, in a template that has been flattened for printing.
 */
type FlatTemplatePart =
  | { readonly kind: "text"; readonly value: string }
  | {
      readonly kind: "sequence";
      readonly sign: "$" | "%";
      readonly content: PrintedFragment;
      readonly strip: TemplateStripMarkers;
    };

export function printTemplate(template: TemplateExpression, print: ExpressionPrinter): PrintedFragment {
  const pieces = flatten(template.parts, print);
  return (template.heredoc && printHeredoc(template, template.heredoc, pieces)) ?? printQuoted(pieces);
}

function flatten(parts: readonly TemplatePart[], print: ExpressionPrinter): FlatTemplatePart[] {
  return parts.flatMap((part) => flattenPart(part, print));
}

function flattenPart(part: TemplatePart, print: ExpressionPrinter): FlatTemplatePart[] {
  switch (part.kind) {
    case "literal":
      return [{ kind: "text", value: part.value }];
    case "interpolation":
      return [{ kind: "sequence", sign: "$", content: print(part.expression), strip: part.strip }];
    case "if":
      return [
        directive(part.strips.if, "if ", print(part.condition)),
        ...flatten(part.then, print),
        ...(part.otherwise === undefined ? [] : [directive(part.strips.else ?? noStrip, "else")]),
        ...flatten(part.otherwise ?? [], print),
        directive(part.strips.endif, "endif"),
      ];
    case "for": {
      const names = part.keyName === undefined ? part.valueName : `${part.keyName}, ${part.valueName}`;
      return [
        directive(part.strips.for, `for ${names} in `, print(part.collection)),
        ...flatten(part.body, print),
        directive(part.strips.endfor, "endfor"),
      ];
    }
  }
}

const directive = (
  strip: TemplateStripMarkers,
  ...content: (PrintedFragment | string)[]
): FlatTemplatePart => ({
  kind: "sequence",
  sign: "%",
  content: joinFragments(content),
  strip,
});

const noStrip: TemplateStripMarkers = { left: false, right: false };

/**
 * Prints a template as a quoted string.
 *
 * The parser has already applied the `~` whitespace markers, so a marker is omitted if it would now remove more
 * whitespace. Text that a marker removed entirely is printed as one space.
 */
function printQuoted(pieces: readonly FlatTemplatePart[]): PrintedFragment {
  const printed = pieces.map((piece, at) => {
    const [before, after] = [pieces[at - 1], pieces[at + 1]];
    if (piece.kind === "text") return piece.value === "" ? " " : escapeBefore(piece.value, after);
    const left = piece.strip.left && !(before?.kind === "text" && endsWithWhiteSpace(before.value));
    const right = piece.strip.right && !(after?.kind === "text" && startsWithWhiteSpace(after.value));
    return printSequence(piece.sign, piece.content, { left, right });
  });
  return enclose('"', printed, '"');
}

/**
 * Escapes literal text for a quoted string. A `$` directly before `${` is printed as `\u0024`, because `$${` would be
 * read as an escape sequence. The same applies to `%` before `%{`.
 */
function escapeBefore(value: string, after: FlatTemplatePart | undefined): string {
  const text = escapeQuoted(value);
  if (after?.kind !== "sequence" || !value.endsWith(after.sign)) return text;
  return `${text.slice(0, -1)}${after.sign === "$" ? "\\u0024" : "\\u0025"}`;
}

const startsWithWhiteSpace = (text: string): boolean => text !== "" && isWhiteSpace(text.charCodeAt(0));
const endsWithWhiteSpace = (text: string): boolean =>
  text !== "" && isWhiteSpace(text.charCodeAt(text.length - 1));

const printSequence = (
  sign: string,
  content: PrintedFragment,
  { left, right }: TemplateStripMarkers,
): PrintedFragment => enclose(`${sign}{${left ? "~ " : ""}`, [content], `${right ? " ~" : ""}}`);

/** Prints a template as a heredoc. Returns undefined if the heredoc would not parse back to the same template. */
function printHeredoc(
  template: TemplateExpression,
  { marker, indented }: NonNullable<TemplateExpression["heredoc"]>,
  pieces: readonly FlatTemplatePart[],
): PrintedFragment | undefined {
  const content = pieces.map((piece, at) => {
    if (piece.kind === "sequence") return printSequence(piece.sign, piece.content, piece.strip).text;
    return heredocText(piece.value, pieces[at - 1], pieces[at + 1]);
  });
  const last = pieces[pieces.length - 1];
  const lineEnd = last?.kind === "sequence" && last.strip.right ? "\n" : "";
  const text = `<<${indented ? "-" : ""}${marker}\n${content.join("")}${lineEnd}${marker}`;
  const { expression, diagnostics } = parseExpression(new SourceFile("", `${text}\n`));
  if (diagnostics.length > 0 || expression.kind !== "template") return undefined;
  if (!hasSameParts(expression.parts, template.parts)) return undefined;
  return { text, endsInHeredoc: true, needsParentheses: false };
}

/**
 * Escapes literal text for a heredoc, and adds padding for adjacent `~` markers to strip, so that the text keeps its
 * own whitespace.
 * The padding is a newline before the text or a space after it. The space also stops a trailing `$` from merging with
 * `${` into the escape `$${`.
 */
function heredocText(
  value: string,
  before: FlatTemplatePart | undefined,
  after: FlatTemplatePart | undefined,
): string {
  const text = value.replace(/[$%](?=\{)/g, "$&$&");
  const strippedLeft = before?.kind === "sequence" && before.strip.right;
  const strippedRight = after?.kind === "sequence" && after.strip.left;
  if (value === "") return after === undefined ? "\n" : " ";
  const blank = strippedRight && (endsWithWhiteSpace(value) || value.endsWith(after.sign)) ? " " : "";
  return `${strippedLeft && startsWithWhiteSpace(value) ? "\n" : ""}${text}${blank}`;
}

const isLocation = (key: string): boolean =>
  key === "file" ||
  key === "start" ||
  key === "end" ||
  key === "nameRange" ||
  key === "typeRange" ||
  key === "header";

function isSameTree(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, index) => isSameTree(item, b[index]));
  }
  const [left, right] = [a as Record<string, unknown>, b as Record<string, unknown>];
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  for (const key of keys) if (!isLocation(key) && !isSameTree(left[key], right[key])) return false;
  return true;
}

/** Returns whether two templates are equal apart from their source ranges. */
const hasSameParts = (a: readonly TemplatePart[], b: readonly TemplatePart[]): boolean => isSameTree(a, b);

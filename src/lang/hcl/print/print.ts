/** @module Prints a syntax tree as source text in the canonical style of `tofu fmt`. */
import { canonicalTokens } from "../format/format.ts";
import { layOut } from "../format/format-layout.ts";
import { type FormatToken, joinTokens, scanFormatTokens } from "../format/format-tokens.ts";
import type { Expression, HclBody } from "../syntax-tree.ts";
import { print, printComments, printValue } from "./print-expression.ts";
import { indentHeredocs } from "./print-heredoc.ts";
import { quote } from "./quote.ts";

/**
 * Prints the body of a file, with blank lines around blocks but not between attributes.
 *
 * Parsing the output yields an equal tree, with two exceptions. As with `tofu fmt`, labels are quoted and an attribute
 * value `"${x}"` becomes `x`. In addition, parentheses are inserted where the structure of the tree requires them.
 */
export const printBody = (body: HclBody): string => formatPrinted(printItems(body));

/**
 * Like {@link printBody}, for a caller that formats the result as part of a larger file. The text is formatted here only
 * if it may contain a heredoc, because formatting a file does not indent heredocs.
 */
export function printBodyForFormatting(body: HclBody): string {
  const text = printItems(body);
  return text.includes("<<") ? formatPrinted(text) : text;
}

/** Formats generated source text, and indents its heredocs. */
export const formatPrinted = (text: string): string => finish(canonicalTokens(text) ?? scanAndLayOut(text));

/**
 * Prints an expression without a trailing newline. If the result ends with a heredoc, the caller must append a newline.
 */
export function printExpression(expression: Expression): string {
  const { text, endsInHeredoc } = print(expression);
  // The scanner recognises a heredoc's end marker only if a newline follows it.
  return endsInHeredoc ? finish(scanAndLayOut(`${text}\n`)).slice(0, -1) : finish(scanAndLayOut(text));
}

function scanAndLayOut(text: string): readonly FormatToken[] {
  const tokens = scanFormatTokens(text);
  layOut(tokens);
  return tokens;
}

function finish(tokens: readonly FormatToken[]): string {
  indentHeredocs(tokens);
  return joinTokens(tokens);
}

function printItems({ items }: HclBody): string {
  let text = "";
  items.forEach((item, index) => {
    const afterBlock = items[index - 1]?.kind === "block";
    if (item.kind === "attribute") {
      text += `${afterBlock ? "\n" : ""}${printComments(item)}${item.name} = ${printValue(item.expression).text}\n`;
    } else {
      const header = [item.type, ...item.labels.map((label) => quote(label.value))].join(" ");
      text += `${index > 0 ? "\n" : ""}${printComments(item)}${header} {\n${printItems(item.body)}}\n`;
    }
  });
  return text;
}

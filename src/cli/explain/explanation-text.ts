/**
 * @module Formats explanations for a terminal.
 */
import type { BuiltInRule } from "../../analyzers/rules/rule.ts";
import { wrap, wrapToString } from "../../diagnostics/terminal-text.ts";
import type { DiagnosticExplanation, ExplanationTopic } from "./explanation.ts";

/** Formats the explanation of `code`. Examples are not wrapped, so that they can be copied. */
export function formatExplanation(
  code: string,
  { title, cause, fix, example, notes = [], guide }: DiagnosticExplanation,
  width: number,
): string {
  return layOut(
    [
      `${code}: ${title}`,
      ...cause,
      "How to fix it:",
      ...fix,
      indent(example.text),
      ...notes,
      ...(guide === undefined ? [] : [`See also docs/${guide}.`]),
    ],
    width,
  );
}

/** Formats the description of a built-in analyzer rule. */
export const formatRule = (id: string, { description, help, example }: BuiltInRule, width: number): string =>
  layOut(
    [
      `${id}: ${description}`,
      help,
      ...(example === undefined
        ? []
        : ["Incorrect example:", indent(example.wrong), "Correct example:", indent(example.right)]),
      "To allow a finding, add this argument to the step, handler, module or circuit:",
      indent(`allow_findings = { "${id}" = "The reason for this exception." }`),
    ],
    width,
  );

/** Lists the explained codes with their titles, grouped by topic. */
export function formatExplanationList(topics: readonly ExplanationTopic[], width: number): string {
  const codes = topics.flatMap(({ explanations }) => explanations.flatMap(({ codes }) => codes));
  const column = Math.max(...codes.map(({ length }) => length)) + 2;
  const rows = ({ codes, title }: DiagnosticExplanation) =>
    codes.map((code) => hangingIndent(`  ${code.padEnd(column)}`, title, width));
  return topics
    .map(({ title, explanations }) => `${title}:\n${explanations.flatMap(rows).join("\n")}\n`)
    .join("\n");
}

function layOut(paragraphs: readonly string[], width: number): string {
  const format = (text: string) =>
    text.startsWith("- ") ? hangingIndent("- ", text.slice(2), width) : wrapToString(text, width);
  return `${paragraphs.map(format).join("\n\n")}\n`;
}

const hangingIndent = (prefix: string, text: string, width: number): string =>
  prefix + wrap(text, width - prefix.length).join(`\n${" ".repeat(prefix.length)}`);

const indent = (text: string): string => text.trimEnd().replace(/^(?=.)/gm, "    ");

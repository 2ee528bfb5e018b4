/**
 * @module Renders the explanations of `conn3x explain` as a reference page.
 */
import type { DiagnosticExplanation, ExplanationParagraphs } from "../explain/explanation.ts";
import { topics } from "../explain/topics.ts";
import { code, codeBlock, page } from "./markdown.ts";

export const errorsPage = (): string =>
  page(
    "# Errors and warnings explained",
    "This page describes the causes of common errors and warnings, and how to fix them. To read an explanation in your terminal, pass the code of the error or warning to `conn3x explain`:",
    codeBlock("sh", "conn3x explain host-key-changed"),
    "[Diagnostic codes](diagnostics.md) lists all codes with their summaries. For problems without an error message, see [Troubleshooting](../guides/troubleshooting.md).",
    ...topics.flatMap(({ title, explanations }) => [`## ${title}`, ...explanations.flatMap(section)]),
  );

function section({
  codes: [first, ...others],
  title,
  cause,
  fix,
  example,
  notes = [],
  guide,
}: DiagnosticExplanation) {
  return [
    `### ${code(first)}`,
    `**${title}.**${others.length === 0 ? "" : ` This section also covers ${others.map(code).join(" and ")}.`}`,
    markdown(cause),
    "**How to fix it**",
    markdown(fix),
    codeBlock(example.language, example.text),
    markdown(notes),
    guide === undefined ? "" : `See also [docs/${guide}](../${guide}).`,
  ];
}

/** Joins paragraphs, without empty lines between the items of a list. */
const markdown = (paragraphs: ExplanationParagraphs): string =>
  paragraphs.join("\n\n").replace(/^(- .*\n)\n(?=- )/gm, "$1");

/** Returns the link target of each explained code, relative to `docs/reference`. */
export const explanationLinks = (): ReadonlyMap<string, string> =>
  new Map(
    topics
      .flatMap(({ explanations }) => explanations)
      .flatMap(({ codes }) => codes.map((name) => [name, `errors.md#${codes[0]}`] as const)),
  );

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
    "For problems without an error message, see [Troubleshooting](../guides/troubleshooting.md).",
    ...topics.flatMap(({ title, explanations }) => [`## ${title}`, ...explanations.flatMap(section)]),
    "## Diagnostic codes",
    "Every error and warning has a code, which `-json` output contains as the member `code`. Only the codes that are explained above are [stable](../compatibility.md).",
    codeBlock("sh", `conn3x validate -json | jq '.diagnostics[] | select(.code == "dependency-cycle")'`),
    "The diagnostics of the Conn3x provider keep their codes with `-engine`. When you run `tofu` or `terraform` directly, the output has no codes, because the provider protocol has no field for them.",
    "Messages from other programs have general codes. `analyzer-finding` is a finding of an analyzer, and its summary ends with the ID of the rule. `engine-diagnostic` comes from OpenTofu, Terraform or another provider. A plug-in reports a problem with the settings of a step as `plugin-diagnostic`, and a failed request as `plugin-error`.",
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

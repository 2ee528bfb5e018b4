/**
 * @module Renders the index of the explanations that `conn3x explain` prints.
 */
import type { DiagnosticExplanation } from "../explain/explanation.ts";
import { topics } from "../explain/topics.ts";
import { code, codeBlock, page } from "./markdown.ts";

export const errorsPage = (): string =>
  page(
    "# Errors and warnings",
    "`conn3x explain` shows the cause of each error and warning on this page, and how to fix it. It needs no configuration:",
    codeBlock("sh", "conn3x explain host-key-changed"),
    "For problems without an error message, see [Troubleshooting](../guides/troubleshooting.md).",
    ...topics.flatMap(({ title, explanations }) => [`## ${title}`, explanations.map(formatItem).join("\n")]),
    "## Diagnostic codes",
    "Every error and warning has a code, which `-json` output contains as the member `code`. Only the codes that are listed above are [stable](../compatibility.md).",
    codeBlock("sh", `conn3x validate -json | jq '.diagnostics[] | select(.code == "dependency-cycle")'`),
    "The diagnostics of the Conn3x provider keep their codes with `-engine`. When you run `tofu` or `terraform` directly, the output has no codes, because the provider protocol has no field for them.",
    "Messages from other programs have general codes. `analyzer-finding` is a finding of an analyzer, and its summary ends with the ID of the rule. `engine-diagnostic` comes from OpenTofu, Terraform or another provider. A plug-in reports a problem with the settings of a step as `plugin-diagnostic`, and a failed request as `plugin-error`.",
  );

/** Formats a list item, in which each code is an anchor for the links of the language server. */
function formatItem({ codes, title, guide }: DiagnosticExplanation): string {
  const names = codes.map((name) => `<a id="${name}"></a>${code(name)}`).join(", ");
  return `- ${names}: ${guide === undefined ? title : `[${title}](../${guide})`}.`;
}

/** @module Renders a reference page for each built-in analyzer rule, and an index of the rules. */
import { builtInAnalyzers } from "../../analyzers/loaders/built-in-analyzers.ts";
import type { BuiltInRule } from "../../analyzers/rules/rule.ts";
import { code, codeBlock, page, table } from "./markdown.ts";

/**
 * Returns a `[path, content]` pair for each lint rule's page and for the index page. Paths are relative to
 * `docs/reference`.
 */
export function rulePages(): readonly [string, string][] {
  const all = [...builtInAnalyzers].flatMap(([name, rules]) =>
    rules.map((rule) => ({ id: `${name}/${rule.id}`, rule })),
  );
  const rows = all.map(({ id, rule }) => [
    `[${code(id)}](rules/${rule.id}.md)`,
    rule.severity,
    `${rule.description}.`,
  ]);
  return [
    [
      "rules.md",
      page(
        "# Rules",
        "The built-in [analyzers](../guides/analyzers.md) check the following rules.",
        table(["Rule", "Severity", "Finding"], rows),
        "## Warnings in every plan",
        "Unless `-analyzer` or an `analyzer` block selects `security`, the `conn3x` command runs its rules on each new plan and reports the findings as warnings. To stay fast and quiet, this check has limits that the selected analyzer does not have:",
        [
          "- If the settings of a step differ between hosts, it checks the first ten variants. A warning names one affected host.",
          "- In a sharded configuration, it checks only the instances that the plan changes.",
          "- It skips outputs, the resources of other providers, and rules that depend on an unknown value.",
        ].join("\n"),
      ),
    ],
    ...all.map(({ id, rule }): [string, string] => [`rules/${rule.id}.md`, rulePage(id, rule)]),
  ];
}

const rulePage = (id: string, { description, severity, needsPlan, help, example }: BuiltInRule): string =>
  page(
    `# ${code(id)}`,
    `This check reports the finding "${description}". The check runs ${needsPlan ? "only during a plan" : "during a plan and in `conn3x lint`"}. By default, the finding is ${severity === "error" ? "an error" : "a warning"}.`,
    help,
    ...(example === undefined
      ? []
      : [
          "## Incorrect example",
          codeBlock("hcl", example.wrong),
          "## Correct example",
          codeBlock("hcl", example.right),
        ]),
    "## Allowing a finding",
    "If a finding is acceptable, you can [suppress it](../../guides/analyzers.md#allowing-a-finding). Add `allow_findings` to the step, handler, module or circuit, and give a reason:",
    codeBlock("hcl", `allow_findings = { "${id}" = "The reason for this exception." }`),
  );

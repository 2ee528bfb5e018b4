/** @module Renders the reference page of the built-in analyzer rules. */
import { builtInAnalyzers } from "../../analyzers/loaders/built-in-analyzers.ts";
import type { BuiltInRule } from "../../analyzers/rules/rule.ts";
import { code, codeBlock, page } from "./markdown.ts";

export const rulesPage = (): string =>
  page(
    "# Rules",
    "The built-in [analyzers](../guides/testing.md#check-a-configuration) check these rules during a plan and in `conn3x lint`. The ID of a rule has the form `ANALYZER/RULE`. For most rules, `conn3x explain ID` also shows an incorrect and a correct example. To accept a finding, add `allow_findings` to the step, handler, module or circuit, and give a reason:",
    codeBlock("hcl", 'allow_findings = { "security/world-writable" = "The reason for this exception." }'),
    ...[...builtInAnalyzers].flatMap(([name, rules]) => [
      `## Analyzer ${code(name)}`,
      ...rules.map(renderRule),
    ]),
    "## Warnings in every plan",
    "Unless `-analyzer` or an `analyzer` block selects `security`, the `conn3x` command runs its rules on each new plan and reports the findings as warnings. To stay fast and quiet, this check has limits that the selected analyzer does not have:",
    `- If the settings of a step differ between hosts, it checks the first ten variants. A warning names one affected host.
- In a sharded configuration, it checks only the instances that the plan changes.
- It skips outputs, the resources of other providers, and rules that depend on an unknown value.`,
  );

const renderRule = ({ id, description, severity, needsPlan, help }: BuiltInRule): string =>
  page(
    `### ${code(id)}`,
    `**${severity === "error" ? "Error" : "Warning"}: ${description}.**${needsPlan ? " This rule is checked only during a plan." : ""}`,
    help,
  );

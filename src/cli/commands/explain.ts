/** @module Implements `conn3x explain`, which describes a diagnostic code or an analyzer rule. */
import { builtInAnalyzers } from "../../analyzers/loaders/built-in-analyzers.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { wrapToString } from "../../diagnostics/terminal-text.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { diagnosticCodes } from "../explain/diagnostic-codes.generated.ts";
import { formatExplanation, formatExplanationList, formatRule } from "../explain/explanation-text.ts";
import { topics } from "../explain/topics.ts";

export async function runExplain({ terminal, args: [code] }: CommandContext): Promise<ExitCode> {
  const { width } = terminal;
  if (code === undefined) {
    terminal.out(
      `${formatExplanationList(topics, width)}\nRun "conn3x explain CODE" to read an explanation.\n`,
    );
    return 0;
  }
  const text = explain(code, width);
  if (text === undefined) {
    terminal.report([unknownCodeError(code)]);
    return 1;
  }
  terminal.out(text);
  return 0;
}

const rules = [...builtInAnalyzers].flatMap(([analyzer, rules]) =>
  rules.map((rule) => ({ id: `${analyzer}/${rule.id}`, rule })),
);

/** Returns the explanation for a diagnostic code or analyzer rule ID, or undefined if the code is not recognized. */
function explain(code: string, width: number): string | undefined {
  const explanation = topics
    .flatMap(({ explanations }) => explanations)
    .find(({ codes }) => codes.some((candidate) => candidate === code));
  if (explanation !== undefined) return formatExplanation(code, explanation, width);
  if (diagnosticCodes.includes(code))
    return `${wrapToString(`${code} is a valid diagnostic code, but it has no explanation beyond its message.`, width)}\n`;
  const found = rules.find(({ id, rule }) => id === code || rule.id === code);
  return found && formatRule(found.id, found.rule, width);
}

function unknownCodeError(code: string) {
  const names = [...diagnosticCodes, ...rules.flatMap(({ id, rule }) => [id, rule.id])];
  return errorDiagnostic(
    "unknown-diagnostic-code",
    "Unknown diagnostic code",
    `${JSON.stringify(code)} is not a diagnostic code or the ID of a built-in analyzer rule.${didYouMean(code, names)} Run "conn3x explain" to list the codes that have an explanation.`,
  );
}

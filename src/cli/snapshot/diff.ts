/** @module Implements `conn3x plan -diff=SNAPSHOT`, which compares a plan with a snapshot. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Plan } from "../../engine/index.ts";
import { readSnapshot } from "../../engine/json/index.ts";
import type { BooleanOptionSpec, ParsedOptions, SingleValueOptionSpec } from "../command-line/option.ts";
import { isDocument } from "../terminal/report-output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { compareWithSnapshot } from "./compare.ts";
import { formatComparison, formatComparisonJson } from "./show-comparison.ts";

/**
 * Reads the snapshot before planning starts, so that errors are reported without connecting to hosts.
 * @returns a function that prints the comparison, or an error if the snapshot or the options are invalid
 */
export function prepareDiff(
  file: string,
  options: ParsedOptions<BooleanOptionSpec<"json"> | SingleValueOptionSpec<"format">>,
): Diagnostic | ((plan: Plan, terminal: Terminal) => void) {
  const format = options.value("format");
  if (isDocument(format))
    return errorDiagnostic(
      "conflicting-options",
      "Conflicting options",
      `The -diff option cannot be used with -format=${format}. Use the default text output or -json for the comparison.`,
    );
  const snapshot = readSnapshot(file);
  if ("severity" in snapshot) return snapshot;
  return (plan, terminal) => {
    const comparison = compareWithSnapshot(plan, snapshot);
    if (options.flag("json")) terminal.json(formatComparisonJson(comparison));
    else terminal.out(formatComparison(comparison, terminal.colors));
  };
}

/**
 * @module Formats a run as JSON lines in the format of OpenTofu's machine-readable UI, extended with the host, the step
 * and the reasons for each change.
 * Source: https://opentofu.org/docs/internals/machine-readable-ui/ and the output of `tofu plan -json` in OpenTofu
 * 1.12.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import type { ApplyOutcome, Plan } from "../../engine/index.ts";
import { plainJson, reasonData } from "../../engine/json/index.ts";
import type { UrnResolver } from "../../values/urn.ts";
import { createEventLines, type JsonEventFormatter } from "./ui-event-lines.ts";
import { createLineFormatter, type JsonLineFormatter } from "./ui-line.ts";
import { formatOutcomeLines } from "./ui-outcome-lines.ts";
import { formatPlanLines } from "./ui-plan-lines.ts";

/** The version of the machine-readable UI format. */
const uiVersion = "1.2";

/** The formatters for the JSON lines of a run. Each line ends with a newline. */
export interface JsonUiFormatters extends JsonEventFormatter {
  version(version: string): string;
  diagnostic(diagnostic: Diagnostic): string;
  /** Formats the drift, changes, summary and outputs of a plan. */
  plan(plan: Plan): string;
  outcome(plan: Plan, outcome: ApplyOutcome): string;
}

/** Creates the JSON line formatters for one run. Tests can pass `now` to control the timestamps. */
export function createUiLines(urnOf: UrnResolver, now: () => Date = () => new Date()): JsonUiFormatters {
  const line = createLineFormatter(now);
  const reasons = new Map<string, ReturnType<typeof reasonData>>();
  return {
    ...createEventLines(line, urnOf, reasons),
    version: (version) => formatVersionLine(version, line),
    diagnostic: (diagnostic) => formatDiagnosticLine(diagnostic, line),
    plan(plan) {
      for (const one of plan.changes)
        if (one.decision.action !== "none") reasons.set(one.address, reasonData(one));
      return formatPlanLines(plan, line, urnOf);
    },
    outcome: (plan, outcome) => formatOutcomeLines(plan, outcome, line),
  };
}

export const formatVersionLine = (version: string, line: JsonLineFormatter): string =>
  line("info", `Conn3x ${version}`, "version", { conn3x: plainJson(version), ui: plainJson(uiVersion) });

export function formatDiagnosticLine(diagnostic: Diagnostic, line: JsonLineFormatter): string {
  const [level, word] = diagnostic.severity === "error" ? (["error", "Error"] as const) : warning;
  const reported = plainJson(diagnosticJson(diagnostic));
  return line(level, `${word}: ${diagnostic.summary}`, "diagnostic", { diagnostic: reported });
}

const warning = ["warn", "Warning"] as const;

/**
 * @module Builds the format-independent content of a plan, drift or apply report, which is then rendered as Markdown or
 * HTML.
 */

import pico from "picocolors";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { renderDiagnostic } from "../../diagnostics/render.ts";
import type { ApplyOutcome, Plan, PlannedChange } from "../../engine/index.ts";
import type { AppliedChangeResult } from "../../engine/json/index.ts";
import { outcomeSummary, renderMaintenanceNotice } from "./apply-outcome.ts";
import { renderRiskSummary } from "./circuits/risk-summary.ts";
import {
  createPlanListing,
  type DescribedInstanceList,
  type InstanceDisplayDetails,
} from "./circuits/row-grouping.ts";
import { stateAppearances } from "./circuits/status-labels.ts";
import { formatPlanCounts } from "./circuits/summary-counts.ts";
import { renderRolloutOrder } from "./circuits/targeting-and-rollout-lines.ts";
import { createDriftListing, driftSummary, findDriftedInstances } from "./drift.ts";
import { keptCopiesTitle, renderKeptCopies } from "./kept-copies.ts";
import { renderPendingHandlerAdvice } from "./pending-handler-advice.ts";
import {
  belongsToCircuit,
  isEmptyPlan,
  renderDeferredReads,
  renderOutputChanges,
  renderPlan,
  renderResources,
} from "./plan.ts";
import { line } from "./plan-line.ts";
import { renderUnmanagedParts } from "./unmanaged.ts";

export interface RunReport {
  /** The title of the report, such as `Conn3x plan`. */
  readonly title: string;
  /** The summary line, as it is printed at the end of the terminal output. */
  readonly summary: string;
  readonly listing: DescribedInstanceList;
  /** The closing list of a plan, which repeats its risky changes, as preformatted text. */
  readonly risks?: string;
  /** Extra sections of preformatted text that follow the list of changes, such as "Outputs". */
  readonly appendices: readonly ReportAppendix[];
}

/** A titled block of preformatted text in a report. */
export interface ReportAppendix {
  readonly title: string;
  readonly text: string;
  /** Whether this section of the report contains an error message. */
  readonly isError?: boolean;
}

export const plainStyle = {
  colors: pico.createColors(false),
  width: Number.POSITIVE_INFINITY,
  expand: false,
} as const;

export function planReport(plan: Plan): RunReport {
  if (plan.mode === "refresh-only") return driftReport(plan);
  const options = { ...plainStyle, format: "circuits" } as const;
  const summary = isEmptyPlan(plan)
    ? renderPlan(plan, options)
    : `${formatPlanCounts(plan).replace(/^no changes/, "No changes")} ${renderRolloutOrder(plan, options.width)}`;
  const others = plan.changes.filter((change) => !belongsToCircuit(change));
  return {
    title: plan.mode === "destroy" ? "Conn3x destroy plan" : "Conn3x plan",
    summary: summary.trim().replace(/\n+/g, " "),
    listing: createPlanListing(plan.changes.filter(belongsToCircuit)),
    risks: renderRiskSummary(createPlanListing(plan.changes), plainStyle).trimEnd(),
    appendices: [
      { title: "Resources outside circuits", text: renderResources(others, options).trim() },
      { title: "Data sources", text: renderDeferredReads(plan, options).trimEnd() },
      { title: "Outputs", text: renderOutputChanges(plan.outputs, options.colors).trim() },
    ].filter(({ text }) => text !== ""),
  };
}

const driftReport = (plan: Plan): RunReport => ({
  title: "Conn3x drift",
  summary: driftSummary(plan, findDriftedInstances(plan.changes), plainStyle.colors).replaceAll("\n", " "),
  listing: createDriftListing(plan.changes),
  appendices: renderUnmanagedParts(plan.surveys ?? [], { ...plainStyle, width: 120, expand: true }),
});

export function applyReport(
  plan: Plan,
  outcome: ApplyOutcome,
  results: readonly AppliedChangeResult[],
): RunReport {
  const { verdict, counts } = outcomeSummary(plan, outcome, { results });
  const summary = `${verdict} ${counts}`;
  if (plan.mode === "refresh-only") return { ...driftReport(plan), title: "Conn3x refresh", summary };
  const title = plan.mode === "destroy" ? "Conn3x destroy" : "Conn3x apply";
  const advice = renderPendingHandlerAdvice(plan, outcome, plainStyle.width).trim();
  const appendices = [
    { title: "Hosts in maintenance", text: renderMaintenanceNotice(outcome).trim() },
    { title: "Pending handlers", text: advice },
    { title: keptCopiesTitle, text: renderKeptCopies(results).trimEnd() },
  ].filter(({ text }) => text !== "");
  return { title, summary, listing: resultListing(plan, outcome, results), appendices };
}

/**
 * Returns the report for a run that ended before it created a plan. It overwrites any earlier report, which could
 * otherwise be mistaken for the current one.
 */
export const failureReport = (): RunReport => ({
  title: "Conn3x",
  summary: "The run ended before a plan was created. Nothing was changed.",
  listing: createPlanListing([]),
  appendices: [],
});

/**
 * Builds the list of changes for an apply report. A change that failed or otherwise deviated from the plan shows its
 * actual result.
 */
function resultListing(
  { changes }: Plan,
  outcome: ApplyOutcome,
  results: readonly AppliedChangeResult[],
): DescribedInstanceList {
  const planned = createPlanListing(changes, "past");
  const byChange = new Map(results.map((result) => [result.change, result]));
  const reasons = new Map(outcome.failed.map(({ address, reason }) => [address, `failed: ${reason}`]));
  const problems = Map.groupBy(outcome.diagnostics, ({ address }) => address);
  const describe = (change: PlannedChange, expand: boolean): InstanceDisplayDetails => {
    const { status, effect } = byChange.get(change)!;
    const description = planned.describe(change, expand);
    const state = status === "done" ? effect : status;
    if (state === description.state || description.state === "unread") return description;
    const hasFailed = status === "failed" || status === "ignored";
    const text = hasFailed ? (problems.get(change.address) ?? []).map(diagnosticText).join("\n\n") : "";
    const body = text === "" ? [] : text.split("\n").map((each) => line(0, " ", each));
    return {
      state,
      why: reasons.get(change.address) ?? stateAppearances[state].label,
      body,
      sideEffects: [],
    };
  };
  return { changes, describe, verb: "changed", isApplied: true };
}

/**
 * Formats a diagnostic as on a terminal, with sensitive values redacted. The first line has the form `Error: SUMMARY`.
 */
export const diagnosticText = (diagnostic: Diagnostic): string =>
  renderDiagnostic(diagnostic, { ...plainStyle, width: 100 }).trim();

/** Converts each diagnostic to a titled section of the report, with errors before warnings. */
export const diagnosticAppendices = (diagnostics: readonly Diagnostic[]): readonly ReportAppendix[] =>
  diagnostics
    .toSorted((a, b) => Number(b.severity === "error") - Number(a.severity === "error"))
    .map((diagnostic) => {
      const [first = "", , ...rest] = diagnosticText(diagnostic).split("\n");
      return {
        title: diagnostic.host === undefined ? first : `${first} (${diagnostic.host})`,
        text: rest.join("\n"),
        isError: diagnostic.severity === "error",
      };
    });

/**
 * @module What a document (Markdown, HTML) says of a plan, of drift or of an apply, apart from its form.
 */

import pico from "picocolors";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { renderDiagnostic } from "../../diagnostics/render.ts";
import type { ApplyOutcome, Plan, PlannedChange } from "../../engine/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { countSentences } from "./circuits/counts.ts";
import { type Description, type Listing, planListing } from "./circuits/group.ts";
import { appearances } from "./circuits/marks.ts";
import type { Result } from "./circuits/results.ts";
import { rolloutsText } from "./circuits/scope.ts";
import { driftedOf, driftListing, driftSummary } from "./drift.ts";
import { line } from "./line.ts";
import { dueHandlersText, outcomeSummary } from "./outcome.ts";
import {
  isEmpty,
  isOfCircuit,
  renderOutputChanges,
  renderPlan,
  renderReads,
  renderResources,
} from "./plan.ts";

export interface RunReport {
  /** `Conn3x plan` */
  readonly title: string;
  /** The last line on a terminal. */
  readonly summary: string;
  readonly listing: Listing;
  /** Sections of preformatted text, worded as on a terminal. */
  readonly appendices: readonly Appendix[];
}

export interface Appendix {
  readonly title: string;
  readonly text: string;
  /** Whether it reports an error. */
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
  const summary = isEmpty(plan)
    ? renderPlan(plan, options)
    : `${countSentences(plan).replace(/^./, (first) => first.toUpperCase())} ${rolloutsText(plan, options.width)}`;
  const others = plan.changes.filter((change) => !isOfCircuit(change));
  return {
    title: plan.mode === "destroy" ? "Conn3x destroy plan" : "Conn3x plan",
    summary: summary.trim().replace(/\n+/g, " "),
    listing: planListing(plan.changes.filter(isOfCircuit)),
    appendices: [
      { title: "Resources outside circuits", text: renderResources(others, options).trim() },
      { title: "Data sources", text: renderReads(plan, options).trimEnd() },
      { title: "Outputs", text: renderOutputChanges(plan.outputs, options.colors).trim() },
    ].filter(({ text }) => text !== ""),
  };
}

const driftReport = (plan: Plan): RunReport => ({
  title: "Conn3x drift",
  summary: driftSummary(plan, driftedOf(plan.changes), plainStyle.colors),
  listing: driftListing(plan.changes),
  appendices: [],
});

export function applyReport(plan: Plan, outcome: ApplyOutcome, results: readonly Result[]): RunReport {
  const { verdict, counts } = outcomeSummary(plan, outcome, { results });
  const summary = `${verdict} ${counts}`;
  if (plan.mode === "refresh-only") return { ...driftReport(plan), title: "Conn3x refresh", summary };
  const title = plan.mode === "destroy" ? "Conn3x destroy" : "Conn3x apply";
  const advice = dueHandlersText(plan, outcome, plainStyle.width).trim();
  const appendices = advice === "" ? [] : [{ title: "Pending handlers", text: advice }];
  return { title, summary, listing: resultListing(plan, outcome, results), appendices };
}

/** Of a run that ended before it had a plan: the document of an earlier run must not pass for its own. */
export const failureReport = (): RunReport => ({
  title: "Conn3x",
  summary: "The run ended before a plan was created. Nothing was changed.",
  listing: planListing([]),
  appendices: [],
});

/** The plan's rows, and for what did not go as planned, what happened instead. */
function resultListing({ changes }: Plan, outcome: ApplyOutcome, results: readonly Result[]): Listing {
  const planned = planListing(changes, "past");
  const byChange = new Map(results.map((result) => [result.change, result]));
  const reasons = new Map(outcome.failed.map(({ address, reason }) => [address, `failed: ${reason}`]));
  const problems = groupBy(outcome.diagnostics, ({ address }) => address);
  const describe = (change: PlannedChange, whole: boolean): Description => {
    const { status, effect } = byChange.get(change)!;
    const description = planned.describe(change, whole);
    const state = status === "done" ? effect : status;
    if (state === description.state || description.state === "unread") return description;
    const hasFailed = status === "failed" || status === "ignored";
    const text = hasFailed ? (problems.get(change.address) ?? []).map(diagnosticText).join("\n\n") : "";
    const body = text === "" ? [] : text.split("\n").map((each) => line(0, " ", each));
    return { state, why: reasons.get(change.address) ?? appearances[state].label, body, besides: [] };
  };
  return { changes, describe, verb: "changed", isApplied: true };
}

/** As on a terminal, where what is sensitive is concealed. The first line is `Error: SUMMARY`. */
export const diagnosticText = (diagnostic: Diagnostic): string =>
  renderDiagnostic(diagnostic, { ...plainStyle, width: 100 }).trim();

/** Errors first. */
export const diagnosticAppendices = (diagnostics: readonly Diagnostic[]): readonly Appendix[] =>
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

/** @module Formats the events of a run as progress lines. */

import type { Colors } from "picocolors/types";
import type { StepProgress } from "../../core/index.ts";
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { Event, EventSubject, ResultEvent } from "../../engine/index.ts";
import type { ChangeEffect } from "../../engine/json/index.ts";
import { parseAddress } from "../../values/address.ts";
import { displayName } from "../../values/step-name.ts";
import { formatBytes } from "./format-bytes.ts";

export interface ProgressOptions {
  readonly colors: Colors;
  /** Whether the output is an interactive terminal with live status lines. If so, start events are not printed. */
  readonly live: boolean;
  /**
   * The planned effect of each change, keyed by address. It enables labels such as "Adopted" or "Ran" instead of the
   * generic "Created" or "Updated".
   */
  readonly effects?: ReadonlyMap<string, ChangeEffect>;
  /** The addresses of the removals that only revoke access, and leave their file or account on the host. */
  readonly revocations?: ReadonlySet<string>;
  /**
   * The plan's output format. Progress lines show resource addresses if it is `resources`. By default, they show step
   * names.
   */
  readonly format?: "circuits" | "resources";
  /**
   * All resource instances in the plan. When a step is skipped because another step failed, this list supplies the name
   * of the failed step.
   */
  readonly instances?: readonly EventSubject[];
}

type ApplyAction = "create" | "update" | "delete";

const startLabels: Record<ApplyAction, string> = {
  create: "Creating...",
  update: "Updating...",
  delete: "Deleting...",
};
/**
 * The progress labels for a resource that is removed from the state but left on the host. The `perhaps` label is used
 * if the resource may still turn out to be deleted from the host.
 */
const forgetLabels = { true: "Removing from state...", perhaps: "Removing..." } as const;
const skippedLabel = "Skipped (when = false)";
const unneededLabel = "Skipped (not needed)";
const completionLabels: Record<ApplyAction, string> = {
  create: "Created",
  update: "Updated",
  delete: "Deleted",
};

/**
 * Returns the "Still ..." line for an operation that has been running for `elapsed` milliseconds, or undefined if the
 * operation is not shown.
 * @param source the host that `progress` comes from, if the line covers several hosts
 */
export function stillRunningLine(
  event: Extract<Event, { kind: "apply_start" }>,
  elapsed: number,
  options: ProgressOptions,
  progress?: StepProgress,
  source?: string,
): string | undefined {
  const { live, effects } = options;
  if (live || isHidden(event, effects)) return undefined;
  const doing = describeStart(event, effects).replace("...", "").toLowerCase();
  const prefix = source === undefined ? "" : `[${sanitizeText(source)}] `;
  const detail = progress === undefined ? "" : `: ${prefix}${formatStepProgress(progress)}`;
  return `${subjectText(event, options)} Still ${doing} after ${formatElapsed(elapsed)}${detail}\n`;
}

/** Returns a running step's output line, or a text such as `Uploaded 1.5 MiB of 6.0 MiB (25%)`. */
export function formatStepProgress(progress: StepProgress): string {
  if ("output" in progress) return progress.output;
  const { sentBytes, totalBytes } = progress;
  const sent = `Uploaded ${formatBytes(sentBytes)}`;
  if (totalBytes < sentBytes) return sent;
  return `${sent} of ${formatBytes(totalBytes)} (${Math.floor((100 * sentBytes) / (totalBytes || 1))}%)`;
}

/** Returns the progress line for an event, including the newline, or undefined if the event is not shown. */
export function progressLine(event: Event, options: ProgressOptions): string | undefined {
  const { colors, live, effects } = options;
  switch (event.kind) {
    case "refresh_start":
    case "refresh_complete":
    case "apply_progress":
    case "diagnostic":
      return undefined;
    case "apply_start":
      if (live || isHidden(event, effects)) return undefined;
      return `${subjectText(event, options)} ${describeStart(event, effects)}\n`;
    case "apply_complete": {
      const result = describeResult(event, options);
      return (
        result &&
        `${subjectText(event, options)} ${result} after ${formatElapsed(event.elapsed)}\n${formatReport(event)}`
      );
    }
    case "apply_errored":
      return `${subjectText(event, options)} ${colors.red("Failed")} after ${formatElapsed(event.elapsed)}\n${formatReport(event)}`;
    case "apply_skipped":
      return `${subjectText(event, options)} ${colors.yellow("Not applied:")} ${sanitizeText(skipReason(event.because, options))}\n`;
  }
}

/** Returns the indented lines of a step's report, or an empty string. */
export const formatReport = ({ report = [] }: ResultEvent): string =>
  report
    .flatMap(({ title, output }) => [
      `  ${sanitizeLine(title)}\n`,
      ...(output?.split("\n") ?? []).map((line) => `    ${sanitizeLine(line)}\n`),
    ])
    .join("");

const nameInPlan = (subject: EventSubject, { format }: ProgressOptions): string =>
  format === "resources" ? subject.address : displayName(subject);

function subjectText(
  { subject, deposed }: { readonly subject: EventSubject; readonly deposed?: string },
  options: ProgressOptions,
): string {
  const suffix = deposed === undefined ? "" : " (old object)";
  return options.colors.bold(`${sanitizeText(nameInPlan(subject, options))}${suffix}:`);
}

/**
 * Formats the reason why a step was skipped. If the reason starts with a resource address, the address is replaced with
 * the step's display name. JSON output keeps the address.
 */
function skipReason(because: string, options: ProgressOptions): string {
  const cause = options.instances?.find(({ address }) => ` ${because}`.includes(` ${address} `));
  return cause === undefined ? because : because.replace(cause.address, () => nameInPlan(cause, options));
}

type ChangeEffectLookup = ProgressOptions["effects"];

/**
 * Returns more specific progress labels, such as "Ran" or "Adopted", for steps where "Created" or "Updated" would be
 * misleading.
 */
function getEffectLabels(
  event: Extract<Event, { kind: "apply_start" | "apply_complete" }>,
  effects: ChangeEffectLookup,
) {
  if (isAction(event.subject) || event.action === "delete") return undefined;
  switch (effects?.get(event.subject.address)) {
    case "runs":
      return { beginning: "Running...", done: event.runs === false ? unneededLabel : "Ran" };
    case "removed":
      return {
        beginning: startLabels.delete,
        done: event.runs === false ? unneededLabel : completionLabels.delete,
      };
    case "new":
      return { beginning: startLabels.create, done: completionLabels.create };
    case "adopted":
      return { beginning: "Adopting...", done: "Adopted" };
    case "taken_over":
    case "updated":
      return { beginning: "Updating...", done: "Updated" };
    case "checked":
      return { beginning: "Checking...", done: "Checked" };
    // Only a procedure applies a step that its plan shows as unchanged.
    case "none":
      return { beginning: "Checking...", done: "Applied" };
    case "recorded":
      return { beginning: "Updating state...", done: event.runs ? "Ran" : "Recorded in state" };
    case "left_out":
      return { beginning: "Updating state...", done: skippedLabel };
    default:
      return undefined;
  }
}

function describeStart(event: Extract<Event, { kind: "apply_start" }>, effects: ChangeEffectLookup): string {
  const words = getEffectLabels(event, effects);
  if (words !== undefined) return words.beginning;
  if (isHandlerRun(event)) return "Running...";
  if (isAction(event.subject) && event.action === "create") return "Updating state...";
  return event.kept === undefined ? startLabels[event.action] : forgetLabels[`${event.kept}`];
}

/** Returns the result of an operation, such as `Created`, or undefined if the operation is not shown. */
export function describeResult(
  event: Extract<Event, { kind: "apply_complete" }>,
  { effects, revocations }: ProgressOptions,
): string | undefined {
  if (isHidden(event, effects)) return undefined;
  const { subject, action, kept = false, unchanged = false } = event;
  if (kept) return "Removed from state (kept on the host)";
  if (unchanged) return "Finished without changes";
  const effect = effects?.get(subject.address);
  const hadObject =
    effect === "updated" || effect === "replaced" || (effect === "removed" && action !== "create");
  if (event.skipped && !hadObject) return skippedLabel;
  if (event.skipReason !== undefined) return `Skipped (${event.skipReason})`;
  if (revocations?.has(subject.address) && action !== "create") return "Revoked access";
  if (!isAction(subject)) return getEffectLabels(event, effects)?.done ?? completionLabels[action];
  if (isHandlerRun(event)) return "Ran";
  return action === "create" ? "Recorded in state (not run)" : "Updated in state (not run)";
}

/**
 * Checks whether an event is the half of a handler's or command's replacement that only updates the state. That is the
 * deletion (rule C9), except for a `before` action, which runs when it is deleted (rule C16).
 */
function isHidden(
  event: Extract<Event, { kind: "apply_start" | "apply_complete" }>,
  effects: ChangeEffectLookup,
): boolean {
  const { subject, action, runs } = event;
  if (!isAction(subject)) return action === "delete" && effects?.get(subject.address) === "runs";
  if ("skipReason" in event) return false;
  if (action === "delete") return runs !== true;
  return action === "create" && runs === false && effects?.get(subject.address) === "runs";
}

/** Checks whether a handler ran, or a command that was planned to be only recorded. */
export const hasRun = (event: Extract<Event, { kind: "apply_complete" }>): boolean =>
  event.runs ?? isHandlerRun(event);

/** Checks whether an event runs a handler, as opposed to only updating its settings in the state. */
const isHandlerRun = ({
  subject,
  action,
  runs = action === "create",
}: Extract<Event, { kind: "apply_start" | "apply_complete" }>): boolean => isAction(subject) && runs;

/**
 * Checks whether a resource has a handler type, such as `conn3x_service_action`. The check is based on the type name,
 * because these types can also be used in plain `resource` blocks.
 */
const isAction = ({ address }: EventSubject): boolean =>
  /^conn3x_\w+_action$/.test(parseAddress(address)?.type ?? "");

/** Formats a duration in milliseconds as `1.2s`, `59s` or `1m01s`. */
export function formatElapsed(elapsed: number): string {
  if (elapsed < 9950) return `${(elapsed / 1000).toFixed(1)}s`;
  const whole = Math.round(elapsed / 1000);
  return whole < 60 ? `${whole}s` : `${Math.floor(whole / 60)}m${String(whole % 60).padStart(2, "0")}s`;
}

/**
 * Creates a predicate that detects redundant "Not applied" progress lines. Steps that were skipped after a failure
 * already appear in the final failure table. For any other cause, only the first line is needed.
 *
 * @returns a predicate that must be called with every event, in order
 */
export function createRepeatedSkipDetector(): (event: Event) => boolean {
  const reasons = new Set<string>();
  return (event) => {
    if (event.kind === "apply_errored") reasons.add(`${event.subject.address} failed`);
    if (event.kind !== "apply_skipped") return false;
    if (reasons.has(event.because)) return true;
    reasons.add(event.because);
    return false;
  };
}

/** @module Formats refresh and apply events as lines of OpenTofu's machine-readable UI. */
import type { StepProgress } from "../../core/index.ts";
import type { Event, EventSubject } from "../../engine/index.ts";
import { plainJson, type reasonData } from "../../engine/json/index.ts";
import type { StepIdentity } from "../../values/step-name.ts";
import type { UrnResolver } from "../../values/urn.ts";
import { formatStepProgress } from "../render/progress.ts";
import { getResourceFields, type JsonLineFormatter } from "./ui-line.ts";

export type ApplyAction = Extract<Event, { kind: "apply_start" }>["action"];

export interface JsonEventFormatter {
  /** Formats an event as a JSON line. Returns undefined for diagnostics and progress, which are formatted separately. */
  event(event: Event): string | undefined;
  /** Formats the progress line of a running operation. `elapsed` is in milliseconds. */
  progress(subject: EventSubject, action: ApplyAction, elapsed: number, latest?: StepProgress): string;
  /** Formats whole lines of a step's output, with one JSON line for each. */
  output(instance: StepIdentity, lines: string): string;
}

/**
 * Creates the functions that format refresh and apply events as JSON lines. `reasons` maps each resource address to the
 * reasons for its planned change.
 */
export function createEventLines(
  line: JsonLineFormatter,
  urnOf: UrnResolver,
  reasons: ReadonlyMap<string, ReturnType<typeof reasonData>>,
): JsonEventFormatter {
  const hook = (event: Event, suffix: string, more: object, level: "info" | "warn" | "error" = "info") => {
    if (event.kind === "diagnostic") return undefined;
    const { subject } = event;
    const hook = plainJson({ resource: getResourceFields(subject, urnOf), ...more });
    return line(level, `${subject.address}${suffix}`, event.kind, { hook });
  };
  return {
    event(event) {
      switch (event.kind) {
        case "refresh_start":
          return hook(event, `: Refreshing state...${formatIdSuffix(event)}`, getIdFields(event));
        case "refresh_complete":
          return hook(event, `: Refresh complete${formatIdSuffix(event)}`, getIdFields(event));
        case "apply_start": {
          const { action, kept } = event;
          const verb =
            kept === undefined ? actionVerbs[action] : kept === true ? "Removing from the state" : "Removing";
          const suffix = `${formatDeposedSuffix(event)}: ${verb}...${formatIdSuffix(event)}`;
          return hook(event, suffix, {
            action,
            ...getIdFields(event),
            ...(kept === true && { kept }),
            conn3x: reasons.get(event.subject.address),
          });
        }
        case "apply_complete": {
          const { action, kept } = event;
          const elapsed_seconds = getElapsedSeconds(event);
          const ended = kept
            ? "Removed from the state and kept on the host"
            : `${actionNouns[action]} complete`;
          const suffix = `: ${ended} after ${elapsed_seconds}s${formatIdSuffix(event)}`;
          return hook(event, suffix, {
            action,
            ...getIdFields(event),
            elapsed_seconds,
            ...(kept ? { kept } : {}),
            report: event.report,
            copies: event.copies,
          });
        }
        case "apply_errored": {
          const { action } = event;
          const elapsed_seconds = getElapsedSeconds(event);
          const suffix = `${formatDeposedSuffix(event)}: ${actionNouns[action]} errored after ${elapsed_seconds}s`;
          return hook(
            event,
            suffix,
            { action, elapsed_seconds, report: event.report, copies: event.copies },
            "error",
          );
        }
        case "apply_skipped":
          return hook(event, `: Not done: ${event.because}`, { reason: event.because }, "warn");
        case "apply_progress":
        case "diagnostic":
          return undefined;
      }
    },
    output({ address, host, circuit, member }, lines) {
      const resource = getResourceFields({ address, host, circuit, member }, urnOf);
      const format = (output: string): string =>
        line("info", `${address}: ${output}`, "apply_output", { hook: plainJson({ resource, output }) });
      return lines.split(/\r?\n/).slice(0, -1).map(format).join("");
    },
    progress(subject, action, elapsed, latest) {
      const elapsed_seconds = getElapsedSeconds({ elapsed });
      const message = `${subject.address}: Still ${actionVerbs[action].toLowerCase()}... [${elapsed_seconds}s elapsed]${latest === undefined ? "" : ` ${formatStepProgress(latest)}`}`;
      const hook = plainJson({
        resource: getResourceFields(subject, urnOf),
        action,
        elapsed_seconds,
        ...(latest && getProgressFields(latest)),
      });
      return line("info", message, "apply_progress", { hook });
    },
  };
}

const getProgressFields = (progress: StepProgress) =>
  "output" in progress
    ? { output: progress.output }
    : { sent_bytes: progress.sentBytes, total_bytes: progress.totalBytes };

const getElapsedSeconds = ({ elapsed }: { readonly elapsed: number }): number => Math.round(elapsed / 1000);

/**
 * Returns the suffix that OpenTofu appends to the address of a deposed object, or an empty string for a current object.
 */
const formatDeposedSuffix = ({ deposed }: { readonly deposed?: string }): string =>
  deposed === undefined ? "" : ` (deposed object ${deposed})`;

const actionVerbs: Record<ApplyAction, string> = {
  create: "Creating",
  update: "Modifying",
  delete: "Destroying",
};
const actionNouns: Record<ApplyAction, string> = {
  create: "Creation",
  update: "Modifications",
  delete: "Destruction",
};

const formatIdSuffix = ({ id }: { readonly id?: string | undefined }): string =>
  id === undefined ? "" : ` [id=${id}]`;

const getIdFields = ({ id }: { readonly id?: string | undefined }) =>
  id === undefined ? {} : { id_key: "id", id_value: id };

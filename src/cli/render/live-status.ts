/**
 * @module Renders the status lines at the bottom of the terminal during a run, which show the overall progress and the
 * current step of each host.
 */
import type { Colors } from "picocolors/types";
import type { StepProgress } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { displayWidth, graphemes, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { Event, EventSubject, Plan } from "../../engine/index.ts";
import { displayName } from "../../values/step-name.ts";
import { formatElapsed, formatStepProgress } from "./progress.ts";

/** The maximum number of running steps that are listed. */
const maxRunningLines = 8;
/** The delay in milliseconds before the status shows the estimated remaining time and the names of slow hosts. */
const detailDelayMs = 3000;
/** The time in milliseconds after which a running step shows its latest output line. Uploads are shown at once. */
const outputDelayMs = 10_000;

interface RunningStep {
  readonly subject: EventSubject;
  readonly at: number;
  progress?: StepProgress;
}

/** Tracks the events of a run and renders its current status. Durations are based on the event timestamps. */
export class RunStatusRenderer {
  #reading = 0;
  #read = 0;
  /** The number of resources that are still being refreshed on each host. */
  readonly #unread = new Map<string, number>();
  /** The addresses of the unfinished changes on each host. */
  readonly #left = new Map<string, Set<string>>();
  readonly #replaced = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #running = new Map<string, RunningStep>();
  #total = 0;
  #done = 0;
  #begun: number | undefined;

  /** Registers the changes of the plan that is about to be applied. */
  startApply(plan: Plan): void {
    for (const { address, host = "", decision, deposed } of plan.changes) {
      if (decision.action === "none" || deposed !== undefined) continue;
      if (decision.action === "replace") this.#replaced.add(address);
      this.#total++;
      this.#left.getOrInsertComputed(host, () => new Set()).add(address);
    }
  }

  event(event: Event): void {
    switch (event.kind) {
      case "refresh_start":
        this.#reading++;
        this.#begun ??= event.at;
        this.#countUnread(event.subject, 1);
        return;
      case "refresh_complete":
        this.#read++;
        this.#countUnread(event.subject, -1);
        return;
      case "apply_start":
        if (this.#running.size === 0 && this.#done === 0) this.#begun = event.at;
        this.#running.set(event.subject.address, { subject: event.subject, at: event.at });
        return;
      case "apply_progress": {
        const step = this.#running.get(event.subject.address);
        if (step !== undefined) step.progress = event.progress;
        return;
      }
      case "apply_complete":
        this.#running.delete(event.subject.address);
        // A replacement consists of a delete and a create. Only the create completes the step, so ignore the deletion
        // of the old or deposed object.
        if (event.deposed !== undefined) return;
        if (event.action !== "delete" || !this.#replaced.has(event.subject.address)) this.#end(event.subject);
        return;
      case "apply_errored":
      case "apply_skipped":
        this.#running.delete(event.subject.address);
        this.#failed.add(event.subject.host ?? "");
        this.#end(event.subject);
        return;
      case "diagnostic":
        return;
    }
  }

  #countUnread({ host }: EventSubject, more: 1 | -1): void {
    if (host === undefined) return;
    const count = (this.#unread.get(host) ?? 0) + more;
    if (count > 0) this.#unread.set(host, count);
    else this.#unread.delete(host);
  }

  #end({ address, host = "" }: EventSubject): void {
    if (this.#left.get(host)?.delete(address)) this.#done++;
  }

  /**
   * Returns the current status lines, or an empty list if nothing is running.
   *
   * @param now the current time in milliseconds, on the same clock as the events
   * @param height the number of terminal rows, which limits the output because lines that scroll out of view cannot be
   *   erased
   */
  lines(now: number, width: number, colors: Colors, height = Infinity): readonly string[] {
    // One row is reserved for the cursor. The top row is also left free, because tmux copies the screen to its history
    // when it is cleared from the top.
    const room = height - 2;
    if (room < 1) return [];
    const elapsed = this.#begun === undefined ? 0 : now - this.#begun;
    if (this.#total === 0) {
      if (this.#reading === this.#read) return [];
      const text = `Reading the hosts: ${this.#read} of ${this.#reading} done, ${formatElapsed(elapsed)}${this.#waitedFor(elapsed)}`;
      return [truncateToWidth(text, width)];
    }
    if (this.#running.size === 0) return [];
    const hosts = [...this.#left];
    const done = hosts.filter(([host, left]) => left.size === 0 && !this.#failed.has(host)).length;
    const busy = new Set([...this.#running.values()].map(({ subject }) => subject.host));
    const [label, failed] = ["Hosts:", `${this.#failed.size} failed`];
    const heading = `${label} ${done} of ${hosts.length} done, ${busy.size} running${this.#failed.size === 0 ? "" : `, ${failed}`}; steps: ${this.#done} of ${this.#total}; ${formatElapsed(elapsed)}${this.#rest(elapsed)}`;
    const running = [...this.#running.values()].sort((a, b) => a.at - b.at);
    const fitsAll = running.length <= Math.min(maxRunningLines, room - 1);
    const shown = fitsAll ? running : running.slice(0, Math.max(0, Math.min(maxRunningLines, room - 2)));
    const more = running.length - shown.length;
    return [
      // Truncate the heading, because a line that wraps would not be fully erased on the next redraw. Add colours
      // afterwards so that escape codes are not cut off.
      truncateToWidth(heading, width).replace(label, colors.bold).replace(failed, colors.red),
      ...shown.map((step) => truncateToWidth(runningText(step, now - step.at), width)),
      ...(more > 0 && shown.length > 0 ? [truncateToWidth(`  and ${more} more`, width)] : []),
    ];
  }

  /** Returns the part of the status line that lists the hosts whose refresh has not finished yet. */
  #waitedFor(elapsed: number): string {
    if (this.#unread.size === 0 || elapsed < detailDelayMs) return "";
    return sanitizeText(`; waiting for ${formatNameList([...this.#unread.keys()])}`);
  }

  #rest(elapsed: number): string {
    if (this.#done === 0 || elapsed < detailDelayMs) return "";
    return `, about ${formatElapsed((elapsed / this.#done) * (this.#total - this.#done))} left`;
  }
}

function runningText({ subject, progress }: RunningStep, elapsed: number): string {
  const isShown = progress !== undefined && (elapsed >= outputDelayMs || "sentBytes" in progress);
  const detail = isShown ? `: ${formatStepProgress(progress)}` : "";
  return sanitizeText(`  ${displayName(subject)} (${formatElapsed(elapsed)})${detail}`);
}

function truncateToWidth(text: string, width: number): string {
  if (displayWidth(text) <= width) return text;
  let start = "";
  for (const grapheme of graphemes(text)) {
    if (displayWidth(start + grapheme) >= width) break;
    start += grapheme;
  }
  return `${start}…`;
}

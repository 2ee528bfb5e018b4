/**
 * @module The status lines at the bottom of a terminal during a run: overall progress, and the current step of each host.
 */
import type { Colors } from "picocolors/types";
import { displayWidth, graphemes, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { Event, EventSubject, Plan } from "../../engine/index.ts";
import { displayName } from "../../values/step-name.ts";
import { seconds } from "./progress.ts";
import { listed } from "./reason.ts";

/** More hosts than this are counted. */
const mostLines = 8;
/** Milliseconds after which the rest is estimated, and who is waited for is named. */
const settled = 3000;

/** Follows a run's events. Times are those of the events. */
export class LiveModel {
  #reading = 0;
  #read = 0;
  /** How many reads of each host have not ended. */
  readonly #unread = new Map<string, number>();
  /** Acting instances of each host that have not ended. */
  readonly #left = new Map<string, Set<string>>();
  readonly #replaced = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #running = new Map<string, { readonly subject: EventSubject; readonly at: number }>();
  #total = 0;
  #done = 0;
  #begun: number | undefined;

  /** The plan that is now acted on. */
  act(plan: Plan): void {
    for (const { address, host = "", decision, deposed } of plan.changes) {
      if (decision.action === "none" || deposed !== undefined) continue;
      if (decision.action === "replace") this.#replaced.add(address);
      this.#total++;
      this.#left.set(host, (this.#left.get(host) ?? new Set()).add(address));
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
      case "apply_complete":
        this.#running.delete(event.subject.address);
        // Neither the first half of a replacement nor what it leaves is an end.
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
   * The lines of a moment; none while nothing is going on.
   *
   * @param now milliseconds, as the events have them
   * @param height rows of the terminal: what has scrolled away could not be taken back
   */
  lines(now: number, width: number, colors: Colors, height = Infinity): readonly string[] {
    // One row is the cursor's. Another stays above: tmux keeps in its history what is cleared from the very top.
    const room = height - 2;
    if (room < 1) return [];
    const elapsed = this.#begun === undefined ? 0 : now - this.#begun;
    if (this.#total === 0) {
      if (this.#reading === this.#read) return [];
      const text = `Reading the hosts: ${this.#read} of ${this.#reading} done, ${seconds(elapsed)}${this.#waitedFor(elapsed)}`;
      return [fitting(text, width)];
    }
    if (this.#running.size === 0) return [];
    const hosts = [...this.#left];
    const done = hosts.filter(([host, left]) => left.size === 0 && !this.#failed.has(host)).length;
    const busy = new Set([...this.#running.values()].map(({ subject }) => subject.host));
    const [label, failed] = ["Hosts:", `${this.#failed.size} failed`];
    const heading = `${label} ${done} of ${hosts.length} done, ${busy.size} running${this.#failed.size === 0 ? "" : `, ${failed}`}; steps: ${this.#done} of ${this.#total}; ${seconds(elapsed)}${this.#rest(elapsed)}`;
    const running = [...this.#running.values()].sort((a, b) => a.at - b.at);
    const fitsAll = running.length <= Math.min(mostLines, room - 1);
    const shown = fitsAll ? running : running.slice(0, Math.max(0, Math.min(mostLines, room - 2)));
    const more = running.length - shown.length;
    return [
      // Coloured when it is cut: a line that wraps is two, and one of them would stay.
      fitting(heading, width).replace(label, colors.bold).replace(failed, colors.red),
      ...shown.map(({ subject, at }) => fitting(runningText(subject, now - at), width)),
      ...(more > 0 && shown.length > 0 ? [fitting(`  and ${more} more`, width)] : []),
    ];
  }

  /** Which hosts keep everybody waiting. */
  #waitedFor(elapsed: number): string {
    if (this.#unread.size === 0 || elapsed < settled) return "";
    return sanitizeText(`; waiting for ${listed([...this.#unread.keys()])}`);
  }

  #rest(elapsed: number): string {
    if (this.#done === 0 || elapsed < settled) return "";
    return `, about ${seconds((elapsed / this.#done) * (this.#total - this.#done))} left`;
  }
}

const runningText = (subject: EventSubject, elapsed: number): string =>
  sanitizeText(`  ${displayName(subject)} (${seconds(elapsed)})`);

function fitting(text: string, width: number): string {
  if (displayWidth(text) <= width) return text;
  let start = "";
  for (const grapheme of graphemes(text)) {
    if (displayWidth(start + grapheme) >= width) break;
    start += grapheme;
  }
  return `${start}…`;
}

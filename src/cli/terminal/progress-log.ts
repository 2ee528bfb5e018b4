/**
 * @module Prints the progress of an apply with one line for all hosts on which a step has the same result.
 *
 * A result is held until the step has ended on every host of its rollout batch. Failures are never held.
 */

import type { StepProgress } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { Event, EventSubject, Plan, PlannedChange } from "../../engine/index.ts";
import { type ChangeEffect, classifyEffect, isBookkeeping } from "../../engine/json/index.ts";
import { revokesInPlace } from "../../revision/decide-removal.ts";
import { getRevocation, getScheduledAction } from "../../revision/plan-decision.ts";
import { compareText } from "../../values/set-order.ts";
import { displayName } from "../../values/step-name.ts";
import {
  createRepeatedSkipDetector,
  describeResult,
  formatReport,
  hasRun,
  type ProgressOptions,
  progressLine,
  stillRunningLine,
} from "../render/progress.ts";
import { type ApplyStartEvent, reportIntervalMs, reportStillRunning } from "./still-running-reporter.ts";

type CompletionEvent = Extract<Event, { kind: "apply_complete" }>;

interface ProgressLogOptions extends Pick<ProgressOptions, "colors" | "live" | "format"> {
  /** Whether to print the start and the result of every instance, as the `resources` format always does. */
  readonly expand: boolean;
}

/** The instances of one step in one rollout batch. */
class StepGroup {
  /** The hosts on which the step has not ended yet. */
  readonly pending = new Set<string | undefined>();
  readonly running = new Set<string | undefined>();
  /** The results that have not been printed yet. */
  readonly results: CompletionEvent[] = [];
  /** The time of the last "Still ..." line, in milliseconds. */
  reportedAt = -Infinity;
}

export class ProgressLog {
  readonly #print: (line: string | undefined) => void;
  readonly #isExpanded: boolean;
  #options: ProgressOptions;
  /** The group of each changing instance, by address. */
  readonly #groups = new Map<string, StepGroup>();
  /** The groups for the deletion half of replacements, which runs at another time. */
  readonly #deletions = new Map<string, StepGroup>();
  /** The addresses of the instances that the plan does not list, and whose expected result is therefore omitted. */
  readonly #quiet = new Set<string>();
  readonly #hostsByCircuit = new Map<string | undefined, Set<string>>();
  /** The groups with unprinted results, oldest first, each with the timer that ends its wait for slow hosts. */
  readonly #held = new Map<StepGroup, NodeJS.Timeout>();
  readonly #isRepetition = createRepeatedSkipDetector();
  readonly #still = reportStillRunning((...report) => this.#printStillRunning(...report));

  /** @param print receives each line with its newline, or undefined for an event that is not shown */
  constructor(options: ProgressLogOptions, print: (line: string | undefined) => void) {
    this.#options = options;
    this.#isExpanded = options.expand || options.format === "resources";
    this.#print = print;
  }

  /** Registers the changes of the plan that is about to be applied. */
  startApply(plan: Plan): void {
    const effects = new Map<string, ChangeEffect>();
    const revocations = new Set<string>();
    this.#options = { ...this.#options, effects, revocations, instances: plan.changes };
    if (this.#options.format === "resources") return;
    for (const change of plan.changes) {
      const effect = classifyEffect(change);
      // A new object has the default labels, and a first apply may create hundreds of thousands.
      if (effect === "new" && change.decision.action === "create") continue;
      if (change.deposed === undefined) effects.set(change.address, effect);
      if (effect === "removed" && revokesInPlace(getRevocation(change.decision)))
        revocations.add(change.address);
    }
    if (!this.#isExpanded) this.#createGroups(plan);
  }

  event(event: Event): void {
    this.#still.events(event);
    if (!this.#isExpanded) {
      switch (event.kind) {
        case "apply_start":
          this.#getGroup(event).running.add(event.subject.host);
          return;
        case "apply_complete":
          this.#hold(event);
          return;
        case "apply_errored":
        case "apply_skipped":
          // Only one half of a replacement reports that it failed or was skipped.
          for (const groups of [this.#deletions, this.#groups])
            this.#end(groups.get(event.subject.address), event.subject);
      }
    }
    if (!this.#isRepetition(event)) this.#print(progressLine(event, this.#options));
  }

  /** Prints the results that are still held, and stops the timers. */
  close(): void {
    this.#still.close();
    for (const group of this.#held.keys()) this.#printResults(group);
  }

  #createGroups({ changes, rollouts = [] }: Plan): void {
    const changing = changes.filter(({ decision, deposed }) => decision.action !== "none" && !deposed);
    if (changing.length === 0) return;
    for (const { circuit, host, isShared } of changes)
      if (host !== undefined && !isShared)
        this.#hostsByCircuit.getOrInsertComputed(circuit, () => new Set()).add(host);
    for (const change of changing)
      if (isBookkeeping(change) || this.#options.effects?.get(change.address) === "left_out")
        this.#quiet.add(change.address);
    const batchNumbers = new Map(
      rollouts.flatMap(({ circuit, batches }) =>
        batches.flatMap((hosts, number) => hosts.map((host) => [`${circuit} ${host}`, number] as const)),
      ),
    );
    const getKey = ({ address, circuit, member, ownKey, role, host, decision }: PlannedChange): string =>
      [
        displayName({ address, circuit, member, ownKey }),
        role,
        batchNumbers.get(`${circuit} ${host}`),
        // Deletions run before all other changes, so they must not wait for them.
        getScheduledAction(decision) === "delete",
      ].join(" ");
    for (const instances of Map.groupBy(changing, getKey).values()) {
      addGroup(this.#groups, instances);
      addGroup(
        this.#deletions,
        instances.filter(({ decision }) => decision.action === "replace"),
      );
    }
  }

  /** Returns the group of an event. An operation that the plan does not list forms a group of its own. */
  #getGroup({ subject: { address }, action, deposed }: ApplyStartEvent | CompletionEvent): StepGroup {
    if (action === "delete" && this.#deletions.has(address)) return this.#deletions.get(address)!;
    return (deposed === undefined ? this.#groups.get(address) : undefined) ?? new StepGroup();
  }

  #hold(event: CompletionEvent): void {
    const group = this.#getGroup(event);
    const isHidden = this.#quiet.has(event.subject.address) && !hasRun(event);
    if (!isHidden && describeResult(event, this.#options) !== undefined) {
      group.results.push(event);
      this.#held.getOrInsertComputed(group, () =>
        setTimeout(() => this.#release(group), reportIntervalMs).unref(),
      );
    }
    this.#end(group, event.subject);
  }

  #end(group: StepGroup | undefined, { host }: EventSubject): void {
    group?.pending.delete(host);
    group?.running.delete(host);
    this.#release();
  }

  /**
   * Prints the held groups up to the first unfinished one, so that steps appear in the order in which they ran.
   * @param overdue a group that is printed, with all groups before it, even if it is unfinished
   */
  #release(overdue?: StepGroup): void {
    for (const group of this.#held.keys()) {
      if (group.pending.size > 0 && !(overdue && this.#held.has(overdue))) return;
      this.#printResults(group);
    }
  }

  #printResults(group: StepGroup): void {
    clearTimeout(this.#held.get(group));
    this.#held.delete(group);
    const byResult = Map.groupBy(
      group.results.splice(0),
      (event) => describeResult(event, this.#options) + formatReport(event),
    );
    for (const events of byResult.values()) {
      const slowest = events.reduce((a, b) => (b.elapsed > a.elapsed ? b : a));
      const subject = this.#withHosts(slowest.subject, new Set(events.map(({ subject }) => subject.host)));
      this.#print(progressLine({ ...slowest, subject }, this.#options));
    }
  }

  #printStillRunning(start: ApplyStartEvent, elapsed: number, progress: StepProgress | undefined): void {
    const [group, now] = [this.#getGroup(start), performance.now()];
    // Each host has its own timer. The margin allows for a timer that was late in the previous round.
    if (now - group.reportedAt < 0.9 * reportIntervalMs) return;
    group.reportedAt = now;
    this.#release(group);
    const subject = this.#withHosts(start.subject, group.running);
    const source = group.running.size > 1 ? start.subject.host : undefined;
    this.#print(stillRunningLine({ ...start, subject }, elapsed, this.#options, progress, source));
  }

  /** Replaces the host of a subject with a text such as `web1 and web2`, `12 hosts` or `11 hosts (not web9)`. */
  #withHosts(subject: EventSubject, hosts: ReadonlySet<string | undefined>): EventSubject {
    if (hosts.size < 2) return subject;
    const all = this.#hostsByCircuit.get(subject.circuit) ?? new Set<string>();
    const others = [...all].filter((host) => !hosts.has(host));
    if (others.length === 0) return { ...subject, host: `${hosts.size} hosts` };
    const list = (names: string[]): string => formatNameList(names.sort(compareText));
    const isMost = hosts.size > 4 * others.length;
    const host = isMost ? `${hosts.size} hosts (not ${list(others)})` : list([...hosts].map(String));
    return { ...subject, host };
  }
}

function addGroup(groups: Map<string, StepGroup>, instances: readonly PlannedChange[]): void {
  const group = new StepGroup();
  for (const { address, host } of instances) {
    group.pending.add(host);
    groups.set(address, group);
  }
}

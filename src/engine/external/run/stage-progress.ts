/** @module Tracks which changes of a staged apply are finished, have failed, or are blocked by a failure. */

import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { type Event, type EventSink, type EventSubject, now } from "../../event.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import { toEmptyTarget } from "../plan/targets.ts";
import { findBlockedChanges } from "./blocked-changes.ts";
import { createFinalStage, findSkipReason, isChanging, type RolloutStage } from "./rollout.ts";

export class StageProgress {
  /** The addresses of the instances that turned out to need no change. */
  readonly settled = new Set<string>();
  /** The reason for each change that has failed or must be skipped, by address. */
  readonly blocked = new Map<string, string>();
  readonly #plan: Plan;
  readonly #loaded: LoadedConfiguration;
  readonly #failed: PlannedChange[] = [];
  readonly #skipped: PlannedChange[] = [];
  /** The skipped `after` actions. Their hosts count as failed, because they may be out of service. */
  readonly #inMaintenance: PlannedChange[] = [];
  readonly #reported = new Set<string>();
  readonly #events: Event[] = [];
  /** The addresses of the instances whose apply has failed. */
  readonly #errored = new Set<string>();
  /** The addresses of the instances whose deletion is complete. */
  readonly #deleted = new Set<string>();
  /** The addresses of the instances for which any other action is complete. */
  readonly #applied = new Set<string>();

  constructor(plan: Plan, loaded: LoadedConfiguration, events: readonly Event[] = []) {
    this.#plan = plan;
    this.#loaded = loaded;
    for (const event of events) this.record(event);
  }

  /** The events of all stages so far. */
  get events(): readonly Event[] {
    return this.#events;
  }

  get hasFailed(): boolean {
    return this.#failed.length > 0;
  }

  /** Adds an event of the running stage. */
  record(event: Event): void {
    this.#events.push(event);
    if (event.kind === "apply_errored") this.#errored.add(event.subject.address);
    if (event.kind !== "apply_complete") return;
    const completed = event.action === "delete" ? this.#deleted : this.#applied;
    completed.add(event.subject.address);
  }

  /**
   * Records the failures of an apply.
   *
   * @param applied the changes that the engine has tried to apply
   * @param replace see {@link RolloutStage.replace}
   * @returns the stage that continues the apply, or undefined if the failure cannot be attributed to instances of Conn3x
   */
  continueAfter(
    applied: readonly PlannedChange[],
    replace: readonly string[] = [],
  ): RolloutStage | undefined {
    const failed = applied.filter(({ address }) => this.#errored.has(address) && !this.blocked.has(address));
    if (failed.length === 0 || !failed.every(({ type }) => type.startsWith("conn3x_"))) return undefined;
    this.#failed.push(...failed);
    for (const { address } of failed) {
      this.blocked.set(address, `${address} failed`);
      this.#reported.add(address);
    }
    const pending = this.#selectPending(applied).filter(({ address }) => !this.#errored.has(address));
    return { ...createFinalStage(pending), replace };
  }

  /** Returns the changes of a stage that no failure blocks, and reports the others as skipped. */
  selectReady(stage: RolloutStage, events: EventSink): readonly PlannedChange[] {
    if (!this.hasFailed) return stage.changes;
    const pending = new Set(this.#selectPending(stage.changes));
    const stop = findSkipReason(stage, [...this.#failed, ...this.#inMaintenance]);
    for (const change of stop === undefined ? [] : stage.changes) {
      this.blocked.set(change.address, stop!);
      if (isChanging(change)) this.#skipped.push(change);
    }
    const unfinished = { failed: this.#failed, skipped: this.#skipped, pending: this.#listOpen() };
    for (const entry of findBlockedChanges(unfinished, this.#plan.changes, this.#loaded))
      this.blocked.set(...entry);
    return stage.changes.filter((change) => {
      const { address, isShared } = change;
      const reason = this.blocked.get(address);
      // A shared handler can run in several batches.
      if (reason === undefined) return pending.has(change) || isShared;
      if (pending.has(change) && !this.#reported.has(address)) events(toSkipEvent(change, reason));
      this.#reported.add(address);
      if (stop === undefined && getActionPhase(change) === "after") this.#inMaintenance.push(change);
      return false;
    });
  }

  /** Returns the changes of other circuits that must precede a host batch, and that no failure blocks. */
  listDependencies({ circuit, changes }: RolloutStage): readonly PlannedChange[] {
    const own = new Set(circuit === undefined ? [] : changes.map(getResourceAddress));
    const earlier = new Set(
      [...own].flatMap((one) => this.#loaded.resources.get(one)?.allPredecessors ?? []),
    );
    return this.#listOpen().filter(
      (change) => change.circuit !== circuit && earlier.has(getResourceAddress(change)),
    );
  }

  /**
   * Returns the targets that keep the engine from applying steps again, or on hosts that a failure has stopped.
   *
   * @param changes the changes whose dependencies the engine would add. By default, all steps count.
   */
  listEmptyTargets(changes?: readonly PlannedChange[]): readonly string[] {
    const { resources } = this.#loaded;
    const isPending = this.createPendingTest();
    const finished = new Set(
      this.#plan.changes.filter((one) => isChanging(one) && !isPending(one.address)).map(getResourceAddress),
    );
    const own = new Set(changes?.map(getResourceAddress));
    const earlier = changes
      ? new Set([...own].flatMap((one) => resources.get(one)?.allPredecessors ?? []))
      : finished;
    return [...earlier].flatMap((resource) => {
      const { circuit, isShared } = resources.get(resource)?.resource.origin ?? {};
      const isNarrowed = this.hasFailed ? !isShared : finished.has(resource) && !(changes && isShared);
      return circuit !== undefined && isNarrowed && !own.has(resource)
        ? toEmptyTarget(resource, this.#loaded)
        : [];
    });
  }

  /** Returns a function that checks whether the approved change of an instance has not been made yet. */
  createPendingTest(): (address: string) => boolean {
    const pending = new Set(this.#selectPending(this.#plan.changes).map(({ address }) => address));
    return (address) => pending.has(address);
  }

  /** Checks whether a change repeats one that has been made. A shared handler may run again. */
  isRepetition({ address, decision, isShared }: PlannedChange): boolean {
    return decision.action !== "none" && !isShared && this.#applied.has(address);
  }

  #listOpen(): readonly PlannedChange[] {
    return this.#selectPending(this.#plan.changes).filter(({ address }) => !this.blocked.has(address));
  }

  #selectPending(changes: readonly PlannedChange[]): readonly PlannedChange[] {
    return changes.filter(({ address, decision: { action } }) => {
      if (action === "none" || this.settled.has(address)) return false;
      const completed = action === "delete" ? this.#deleted : this.#applied;
      return !completed.has(address);
    });
  }
}

export const toSkipEvent = (change: PlannedChange, because: string): Event => ({
  kind: "apply_skipped",
  subject: toSubject(change),
  because,
  at: now(),
});

export const toSubject = ({
  address,
  host,
  circuit,
  member,
  ownKey,
  sharesStepName,
}: PlannedChange): EventSubject => ({
  address,
  host,
  circuit,
  member,
  ...(ownKey === undefined ? {} : { ownKey }),
  ...(sharesStepName && { sharesStepName }),
});

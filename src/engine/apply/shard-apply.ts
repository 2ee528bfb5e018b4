/** @module The interface through which the apply of one stage learns about earlier stages and other shards. */

import type { Decision } from "../../revision/plan-decision.ts";
import type { InstanceKey } from "../../values/address.ts";
import type { Value } from "../../values/value.ts";
import type { ShardBoundary } from "../evaluate/resources/shard-boundary.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import type { CircuitMember } from "./failure-tracker.ts";

/** A part of an instance's change: the deletion of its object, its create or update, or the deletion of a deposed or retired object. */
export type ChangePhase = "destroy" | "apply" | "destroy_deposed";

/**
 * Returns the phase of a deletion.
 *
 * @param deposed the deposed key, if the deleted object is not the instance's current one
 */
export const getDeletionPhase = ({ isRetired }: Decision, deposed: string | undefined): ChangePhase =>
  deposed !== undefined || isRetired ? "destroy_deposed" : "destroy";

/** Connects the tasks of one stage of one shard to the rest of a sharded run. */
export interface ShardApply extends ShardBoundary {
  /** The value of `timestamp()`, which is the same in all shards and stages. */
  readonly applyTime: Date;
  /** The hosts of every circuit in the whole fleet. */
  readonly members: readonly CircuitMember[];
  /** The order of the deletions in the whole fleet. */
  readonly deleteDependencies: ReadonlyMap<string, readonly string[]>;
  /** The changing steps of other shards that can notify a shared handler of this shard. */
  readonly foreignSteps: readonly PlannedInstance[];
  /** Checks whether any shard creates or updates an instance of a resource. */
  hasPlannedChanges(resource: string): boolean;
  /** Returns the marked value of an own instance that an earlier stage or attempt has applied. */
  loadApplied(resource: string, key: InstanceKey): Value | undefined;
  /**
   * Records the progress of an operation. It is called before the apply waits for the journal, so that a start is
   * durable before the host changes. With `withdrawn`, an operation that was announced has not started after all.
   */
  track(instance: PlannedInstance, phase: ChangePhase, progress: "started" | "withdrawn" | "ended"): void;
  /** Checks whether the create or update of an instance has ended in this stage, possibly in an earlier attempt. */
  hasEnded(instance: PlannedInstance): boolean;
  /** The creates and updates that an earlier attempt has started, and that this one applies again. */
  readonly repeated: ReadonlySet<PlannedInstance>;
  /** Fails one of the {@link repeated} changes that cannot run. It does not count as skipped, because it may have taken effect. */
  abandon(instance: PlannedInstance): void;
}

/** Returns the planned instances together with the steps of other shards that can notify them. */
export function withForeignSteps({
  decided,
  shard,
}: {
  readonly decided: Pick<PlanningResult, "deletes" | "others">;
  readonly shard?: Pick<ShardApply, "foreignSteps">;
}): Pick<PlanningResult, "deletes" | "others"> {
  const steps = shard?.foreignSteps ?? [];
  if (steps.length === 0) return decided;
  return {
    deletes: [...decided.deletes, ...steps.filter(({ decision }) => decision.action === "delete")],
    others: [...steps.filter(({ decision }) => decision.action !== "delete"), ...decided.others],
  };
}

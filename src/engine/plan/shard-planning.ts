/** @module The interface through which the planner of one shard learns about the other shards. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { ShardBoundary } from "../evaluate/resources/shard-boundary.ts";
import type { PlannedInstance } from "./planned-instance.ts";

/**
 * Connects the planner to the plans of other shards. A method that returns instances of other shards also records that
 * they are needed. Its result is empty until they have been imported, and the shard is then planned again.
 */
export interface ShardPlanning extends ShardBoundary {
  /** Returns the instances of a resource that other shards keep or change, without the deleted ones. */
  importResource(resource: string): readonly PlannedInstance[];
  /** Like {@link importResource}, but returns undefined instead of recording a need if the resource is not imported. */
  findImported(resource: string): readonly PlannedInstance[] | undefined;
  /** Returns the instances of other shards that may manage the same objects as the shard's own instances. */
  importNeighbours(own: readonly PlannedInstance[]): readonly PlannedInstance[];
  /** Returns the changing steps of other shards that can notify a shared handler among the given instances. */
  importNotifiers(own: readonly PlannedInstance[]): readonly PlannedInstance[];
  /** Returns the instances that other shards delete. */
  importDeletions(): readonly PlannedInstance[];
  /** Receives the instances of each resource as soon as they are planned, because a later error prevents the plan. */
  onResourcePlanned(instances: readonly PlannedInstance[]): void;
  /** Receives the errors for values of options such as `-target` that match nothing here. Another shard may match them. */
  readonly unmatched: DiagnosticCollector;
  /** Receives the error for each step name in `-replace` that selects nothing here. */
  readonly unresolvedReplacements: Map<string, Diagnostic>;
}

/** Checks whether a run evaluates the outputs and `check` blocks. In a fleet, only the shard without hosts does. */
export const hasGlobalValues = ({ shard }: { readonly shard?: ShardBoundary | undefined }): boolean =>
  shard?.ownsHost(undefined) ?? true;

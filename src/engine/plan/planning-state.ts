/** @module Defines the inputs and the working state of the planner. */

import type { Provider } from "../../core/index.ts";
import type { InstanceKey } from "../../values/address.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { InputTracer } from "../evaluate/ciphertexts/input-tracer.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import type { CachingEvaluator } from "../evaluate/resources/cached-evaluation.ts";
import type { InstanceExpansion } from "../evaluate/resources/instance-expansion.ts";
import type { EventSink } from "../event.ts";
import type { Plan, StreamedResourceChanges } from "../plan.ts";
import type { InstanceSelection } from "../select/selection.ts";
import type { MutableState, StateResource } from "../state/state.ts";
import type { BypassedInstances } from "./bypass/bypassed-instances.ts";
import type { BypassedKeys } from "./bypass/find-bypassed-keys.ts";
import type { HostConcurrencyLimiter } from "./host-limiter.ts";
import type { EvaluatedInstanceConfig } from "./instance-config.ts";
import type { ValueInterner } from "./objects/value-interner.ts";
import type { PlannedDataSourceRead, PlannedInstance } from "./planned-instance.ts";
import type { ShardPlanning } from "./shard-planning.ts";
import type { ImportTargetsByAddress } from "./stored/imports.ts";
import type { MovedInstancesByAddress } from "./stored/moved-blocks.ts";
import type { RefreshedInstance, RefreshedInstances } from "./stored/refresh.ts";
import type { NeverAppliedInstances } from "./unapplied-instances.ts";

/** The inputs for creating a plan. */
export interface PlanningOptions {
  readonly loaded: LoadedConfiguration;
  readonly provider: Provider;
  readonly state: MutableState;
  /** The instances that `moved` blocks have given a new address, indexed by that new address. */
  readonly moves: MovedInstancesByAddress;
  /** The instances that this run imports. They have already been added to `state`. */
  readonly imports: ImportTargetsByAddress;
  /** The objects whose creation an earlier run started but did not finish. */
  readonly interruptedCreates: ReadonlyMap<string, StateResource>;
  /**
   * Checks whether an earlier apply was interrupted while updating an instance. For a moved instance, pass its old
   * address.
   */
  readonly isUnsettled: (resource: string, key: InstanceKey) => boolean;
  /** The configurations that were evaluated and validated before any host was read, indexed by instance address. */
  readonly validated: ReadonlyMap<string, EvaluatedInstanceConfig>;
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  /** The instances that are selected for this run. */
  readonly selection: InstanceSelection;
  /** The unselected instances that do not have to be loaded. */
  readonly bypassedKeys: BypassedKeys;
  /** The values of `-replace`. The addresses that step names stand for are added before any resource is planned. */
  readonly replace: ReadonlySet<string>;
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** The hosts that procedures have left in maintenance. A rollout starts with them. */
  readonly drainedByProcedures: readonly HostInMaintenance[];
  /** The connection to the other shards, if the plan covers only one shard of a fleet. */
  readonly shard?: ShardPlanning | undefined;
  readonly events: EventSink;
  readonly onPlanned?: ((part: StreamedResourceChanges) => void) | undefined;
}

/** The planner's inputs together with the results that have been collected so far. */
export interface PlannerWorkingState extends Omit<PlanningOptions, "interruptedCreates"> {
  readonly refreshed: RefreshedInstances;
  /** The unselected instances that are absent from {@link refreshed} and {@link planned}. */
  readonly bypassed: BypassedInstances;
  /** The objects that an interrupted apply had started to create, as they were found on the hosts. */
  readonly interruptedCreates: RefreshedInstances;
  /** The old objects that have been replaced but not yet deleted. */
  readonly deposed: readonly RefreshedInstance[];
  readonly window: HostConcurrencyLimiter;
  /** Deduplicates SSH connection settings to save memory, so that instances with identical settings share one copy. */
  readonly share: ValueInterner;
  readonly values: ResourceValueStore;
  readonly scopes: ScopeFactory;
  readonly evaluator: CachingEvaluator;
  /** Is present only with `-untrusted`. */
  readonly inputTracer: InputTracer | undefined;
  readonly reads: PlannedDataSourceRead[];
  readonly unapplied: NeverAppliedInstances;
  readonly expansions: Map<string, InstanceExpansion>;
  /**
   * The planned instances by resource address. A resource is added only if all of its instances were planned
   * successfully.
   */
  readonly planned: Map<string, readonly PlannedInstance[]>;
}

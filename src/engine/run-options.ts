/** @module The options of a run, and their conversion to and from the options in a saved plan. */

import type { Configuration } from "../compiler/index.ts";
import type { Provider } from "../core/index.ts";
import type { DiagnosticCollector } from "./evaluate/diagnostic-collector.ts";
import type { VariableInput } from "./evaluate/variables/input-value.ts";
import type { EventSink } from "./event.ts";
import type { ProcedureMaintenanceStore } from "./maintenance/procedure-maintenance.ts";
import type { ShardPlanning } from "./plan/shard-planning.ts";
import type { Plan, StreamedResourceChanges } from "./plan.ts";
import type { CleanupOptions } from "./procedure/procedure-run.ts";
import { getInputsForDisplay, getInputsToSave, mergeEphemeralInputs } from "./saved/ephemeral-inputs.ts";
import type { PlanEncryption, SavedPlan, SavedPlanOptions } from "./saved/saved-plan.ts";
import { normalizeSelection, type RunFilterOptions } from "./select/selection-options.ts";
import type { StateLocation } from "./state/state-backend.ts";

/** The default maximum number of instances that are applied concurrently. */
export const defaultParallelism = 64;

export interface RunOptions extends RunFilterOptions {
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** The raw values of input variables, lowest precedence first. See {@link VariableInput}. */
  readonly variables: readonly VariableInput[];
  /** The state backend, or the path of a local state file. */
  readonly statePath: StateLocation;
  readonly mode: Plan["mode"];
  /**
   * Whether to refresh the state from the hosts before planning. If false, planning does not read from any host (rule
   * C12).
   */
  readonly refresh: boolean;
  /** The addresses or step names of instances to replace even if they are up to date (`-replace`). */
  readonly replace?: readonly string[];
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** Whether the run is an attempt of `-drift-only`, which removes no object. */
  readonly repairsOnly?: boolean | undefined;
  /** Whether frozen hosts are changed like any other (`-include-frozen`). */
  readonly includesFrozen?: boolean | undefined;
  /** Whether the plan is applied without a prompt (`-auto-approve`). Defaults to false. */
  readonly isApproved?: boolean | undefined;
  /** The operation that the state lock records, such as `OperationTypePlan`. The default is `OperationTypeApply`. */
  readonly operation?: string;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
  readonly events: EventSink;
  /** Called as soon as each resource has been planned. Planning may still fail afterwards. */
  readonly onPlanned?: ((part: StreamedResourceChanges) => void) | undefined;
  /** The maximum number of instances that are applied concurrently. */
  readonly parallelism: number;
  /**
   * A saved plan to apply. Its mode, variables and filters (such as `-target`) override the other options. The plan is
   * rejected if the state or the configuration has changed since it was created.
   */
  readonly saved?: SavedPlan;
  /** Whether to record provider responses during planning, so that the plan can be saved to a file. */
  readonly saves?: boolean;
  /** Whether `-limit` loads the instances of all hosts. It is slower, and tests use it as the reference. */
  readonly loadsAllHosts?: boolean;
  /** Restricts the run to one shard of a fleet. */
  readonly shard?: ShardPlanning | undefined;
  /** Encrypts the plan when it is saved. */
  readonly planEncryption?: PlanEncryption;
  /**
   * The signal that is aborted when the user first presses Ctrl-C. Running operations then finish, but new ones are not
   * started.
   */
  readonly signal?: AbortSignal;
  /** The means to run the `finally` steps of a procedure after {@link signal} has stopped the provider. */
  readonly cleanup?: CleanupOptions;
  /** The record of the hosts that procedures have left in maintenance, if there is one. */
  readonly procedureMaintenance?: ProcedureMaintenanceStore | undefined;
}

/** Overrides the options of a run with the options from a saved plan. */
export function withSavedOptions(
  current: RunOptions,
  { options }: SavedPlan,
  problems: DiagnosticCollector,
): RunOptions {
  // Copy only these options. Otherwise a tampered plan file could override others, such as `statePath`.
  const { mode, refresh, replace, adopts, repairsOnly } = options;
  const planned = { mode, refresh, replace, adopts, repairsOnly, ...normalizeSelection(options) };
  // The caller only displays the plan, so the values of ephemeral variables are not required.
  if (current.operation === "OperationTypePlan")
    return { ...current, ...planned, variables: getInputsForDisplay(options, current.variables) };
  const merged = mergeEphemeralInputs(options, current.variables, current.configuration);
  problems.reportAll(merged.problems);
  return { ...current, ...planned, variables: merged.inputs };
}

/** Returns the options of a run that are stored in a saved plan. */
export const getOptionsToSave = (options: RunOptions): SavedPlanOptions => ({
  mode: options.mode,
  refresh: options.refresh,
  replace: options.replace ?? [],
  ...(options.adopts && { adopts: true }),
  ...(options.repairsOnly && { repairsOnly: true }),
  ...getInputsToSave(options.variables, options.configuration),
  ...normalizeSelection(options),
});

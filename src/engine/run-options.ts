/**
 * @module The options of a run, and those of them that a saved plan keeps.
 */
import type { Configuration } from "../compiler/index.ts";
import type { Provider } from "../core/index.ts";
import type { Problems } from "./evaluate/problems.ts";
import type { VariableInput } from "./evaluate/variables/input-value.ts";
import type { EventSink } from "./event.ts";
import type { Plan, PlanPart } from "./plan.ts";
import { inputsAgain, inputsToShow, storedInputs } from "./saved/ephemeral-inputs.ts";
import type { PlannedOptions, SavedPlan } from "./saved/saved-plan.ts";
import { type SelectionNames, selectionNames } from "./select/names.ts";
import type { StateLocation } from "./state/state-backend.ts";

/** How many instances are worked on at once unless somebody says otherwise. */
export const defaultParallelism = 64;

export interface RunOptions extends SelectionNames {
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** Raw values of variables in order of precedence, lowest first; see {@link VariableInput}. */
  readonly variables: readonly VariableInput[];
  /** The backend of the state; a path is that of a file. Default: `terraform.tfstate` in the configuration's directory. */
  readonly statePath: StateLocation;
  readonly mode: Plan["mode"];
  /** False: nothing is read from hosts (C12). */
  readonly refresh: boolean;
  /** Addresses of instances that are replaced in any case (`-replace`). */
  readonly replace?: readonly string[];
  /** The operation that the lock names, in OpenTofu's words: `OperationTypePlan`. Default: an apply. */
  readonly operation?: string;
  /** How many milliseconds to wait for a lock that somebody else holds. */
  readonly lockTimeout: number;
  readonly events: EventSink;
  /** Called as soon as a resource is planned. The plan may still fail. */
  readonly onPlanned?: ((part: PlanPart) => void) | undefined;
  /** How many instances are worked on at once. */
  readonly parallelism: number;
  /**
   * A plan that was saved: it is applied as it was made, with the mode, the variables and the selection that it was made
   * with, in place of those given here; or refused, when the state or the configuration is another by now.
   */
  readonly saved?: SavedPlan;
  /** Whether the plan may be {@link Run.save saved}. */
  readonly saves?: boolean;
  /** Aborted by the first ^C: running work finishes, nothing new starts. */
  readonly signal?: AbortSignal;
}

/** The options that the plan was made with. */
export function asPlanned(given: RunOptions, { options }: SavedPlan, problems: Problems): RunOptions {
  // Each option is named, because a forged file could otherwise set any other one, such as `statePath`.
  const { mode, refresh, replace } = options;
  const planned = { mode, refresh, replace, ...selectionNames(options) };
  // Who does not mean to apply it shows it.
  if (given.operation === "OperationTypePlan")
    return { ...given, ...planned, variables: inputsToShow(options) };
  const again = inputsAgain(options, given.variables, given.configuration);
  problems.reportAll(again.problems);
  return { ...given, ...planned, variables: again.inputs };
}

export const askedFor = (options: RunOptions): PlannedOptions => ({
  mode: options.mode,
  refresh: options.refresh,
  replace: options.replace ?? [],
  ...storedInputs(options.variables, options.configuration),
  ...selectionNames(options),
});

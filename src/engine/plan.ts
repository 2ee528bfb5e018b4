/** @module The data types of a plan, which can be displayed, saved and applied. */

import { type DriftDescriptionsByAttribute, declaresAbsence, isLiveReadType } from "../core/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Decision } from "../revision/plan-decision.ts";
import type { HostFindings } from "../survey/report/host-findings.ts";
import type { InstanceKey } from "../values/address.ts";
import { getFields, isWhollyKnown } from "../values/nested-values.ts";
import type { Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import type { AggregateCheckResult } from "./state/check-results.ts";

export interface Plan {
  readonly mode: "normal" | "destroy" | "refresh-only";
  /** The name of the procedure that the plan runs. Absent for the plan of an ordinary configuration. */
  readonly procedure?: string;
  /**
   * Whether options such as `-target` or `-limit` restrict the plan to part of the configuration. Other instances stay
   * unchanged in the state.
   */
  readonly isPartial?: boolean;
  /** How many steps and hosts are selected when options such as `-limit` or `-step` restrict the plan. */
  readonly coverage?: SelectedStepAndHostCounts;
  /**
   * The instances in the state that options such as `-limit` or `-target` exclude. They are not changed. Use
   * {@link listLeftOut} to include the instances that the planner has bypassed.
   */
  readonly leftOut?: readonly PlannedChange[];
  /** Decodes the excluded instances that are absent from {@link leftOut} because they cannot affect the plan. */
  readonly listBypassed?: () => readonly PlannedChange[];
  /**
   * All selected instances, including unchanged ones. Deletions come first in reverse dependency order, followed by the
   * rest in dependency order.
   */
  readonly changes: readonly PlannedChange[];
  /**
   * The rolling updates in the plan. Each entry names a `circuit` block and lists its batches of hosts in apply order.
   */
  readonly rollouts?: readonly {
    readonly circuit: string;
    readonly batches: readonly (readonly string[])[];
  }[];
  /** The hosts, and the addresses of other instances, that `-drift-only` has excluded. Absent if there are none. */
  readonly needsReview?: readonly string[];
  /** The addresses of data sources that cannot be read until the apply. */
  readonly deferredReads?: readonly string[];
  readonly outputs: readonly OutputChange[];
  /** The warnings from planning, such as unreachable hosts. Errors prevent a plan, except with `-keep-going`. */
  readonly diagnostics: readonly Diagnostic[];
  /** Whether the refresh found a difference between the hosts and the state. */
  readonly stateChanged: boolean;
  /** The values of the root module's input variables. Sensitive values are marked. */
  readonly variables?: ReadonlyMap<string, Value>;
  /**
   * The results of all `check` blocks and custom conditions. If a targeted or destroy plan skips a check, its status is
   * unknown.
   */
  readonly checks?: readonly AggregateCheckResult[];
  /** The unmanaged objects of each surveyed host. Only a drift check that was to survey its hosts has the list. */
  readonly surveys?: readonly HostFindings[];
  /** The time at which the plan was created, which `plantimestamp()` returns. */
  readonly planTime?: Date;
}

/**
 * The planned changes of one resource, streamed while planning is still in progress. Deletions and replacements are
 * held back until the plan is complete, because another resource may turn out to manage the same object.
 */
export type StreamedResourceChanges = Pick<Plan, "mode" | "variables" | "changes">;

/**
 * How many steps and hosts options such as `-limit` and `-step` select, out of the total. A step or host counts if at
 * least one of its resource instances is selected.
 */
export type SelectedStepAndHostCounts = Readonly<
  Record<"steps" | "hosts", { readonly chosen: number; readonly all: number }>
> & {
  /** The unreachable hosts that were excluded because of `on_unreachable = "skip"`. */
  readonly skipped?: readonly string[];
  /** The unreachable hosts in `run_on` lists, on which instances were left out. */
  readonly downTargets?: readonly string[];
  /** The hosts that `-keep-going` has excluded because of their errors. */
  readonly failed?: readonly string[];
  /** Whether an instance of a selected step is excluded on a selected host, which the counts do not show. */
  readonly omitsInstances?: true;
};

/** The metadata that the state stores with an instance's object. */
export interface PriorInstanceMetadata {
  readonly schemaVersion: number;
  readonly tainted: boolean;
  /** The addresses of the resources that the instance depends on. */
  readonly dependencies: readonly string[];
}

export interface PlannedChange {
  /** The instance address, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly type: string;
  readonly name: string;
  readonly key: InstanceKey;
  /**
   * The name of the `circuit` block that contains this step, including any module prefix: `web` or `module.a["x"].web`.
   */
  readonly circuit: string | undefined;
  /** The name of the step or handler that this resource was generated from. */
  readonly member: string | undefined;
  readonly role: "step" | "handler" | undefined;
  /** The name of the host that the step runs on, or undefined for a plain `resource` block. */
  readonly host: string | undefined;
  /** If the step uses `for_each`, its `each.key`. Unlike `key`, this does not include the host name. */
  readonly ownKey?: string;
  /** Set for a handler that has the same name as a step of its circuit. */
  readonly sharesStepName?: true;
  /** Set for a handler that all hosts of its circuit share. Its `host` is the target of its `run_on`. */
  readonly isShared?: true;
  /** The step's `description`, and whether a plan shows it instead of the step's script. The CLI adds it for display. */
  readonly description?: { readonly text: string; readonly replacesScript: boolean } | undefined;
  /** The deposed key, if this change deletes an old object that a create-before-destroy replacement left behind. */
  readonly deposed?: string;
  readonly decision: Decision;
  /** The condition under which a procedure performs the change. Absent outside procedures. */
  readonly condition?: ProcedureCondition;
  /**
   * Detailed descriptions of the drift that the refresh found, keyed by attribute. They may contain sensitive values.
   */
  readonly differences?: DriftDescriptionsByAttribute;
  /** If this instance is replaced, the addresses of its dependents that the plan also updates or replaces. */
  readonly dependants?: readonly string[];
  /**
   * Whether the resource uses `count`, `for_each` or neither. It is absent if the resource is not in the configuration.
   */
  readonly repetition?: "single" | "count" | "each";
  /** The previous address in the state, if a `moved` block changes the address. */
  readonly movedFrom?: string;
  /** The import ID, if an `import` block targets the instance and it is not in the state yet. */
  readonly importing?: string;
  /**
   * Whether the instance was planned without reading its host. If so, the plan relies on the state alone, and a new
   * resource may turn out to exist already.
   */
  readonly unread?: boolean;
  /** Whether an attempt to read the instance failed, so that its actual state is unknown. */
  readonly unreached?: boolean;
  /** The instance's metadata from the state. It is absent if the instance is not in the state. */
  readonly prior?: PriorInstanceMetadata;
  /** Set on the copy that `-show-sensitive` displays. */
  readonly isRevealed?: true;
  /** The stored object before the refresh. It is present only if the refresh found a difference. */
  readonly stored?: Value;
  /** The object after the refresh, or a null value for a create. Sensitive parts are marked. */
  readonly before: Value;
  /** The planned object, which may contain unknown values, or a null value for a delete. Sensitive parts are marked. */
  readonly after: Value;
}

/**
 * The condition under which a step or handler of a procedure acts on its host.
 *
 * - `always`: it acts unless an earlier step fails.
 * - `when`: its `when` argument depends on the result of an earlier step.
 * - `outdated`: its object is up to date now, but an earlier step may change that.
 * - `notified`: it is a handler, which runs if a notifying step makes a change.
 * - `before_change`: it is a `before` action, which runs ahead of the first watched change.
 * - `on_error`: it runs if a step fails.
 * - `finally`: it runs even if a step fails.
 */
export type ProcedureCondition =
  "always" | "when" | "outdated" | "notified" | "before_change" | "on_error" | "finally";

export interface OutputChange {
  readonly name: string;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  readonly sensitive: boolean;
}

/** Checks whether applying a plan would change a host or the state. */
export const planHasChanges = (plan: Plan): boolean =>
  (plan.mode === "refresh-only" && plan.stateChanged) ||
  plan.changes.some(
    (change) =>
      (change.decision.action !== "none" && !isStateUpkeep(change)) ||
      change.movedFrom !== undefined ||
      change.importing !== undefined,
  ) ||
  plan.outputs.some((output) => output.before !== output.after);

/**
 * Checks whether a change only stores what a read has found, for example after another read has enabled it (rule L1). So
 * does the removal of a key that has nothing left to remove, as after a `find` whose results a later step has deleted.
 */
export const isStateUpkeep = ({ decision, type, before, after }: PlannedChange): boolean =>
  decision.action === "delete"
    ? decision.reasons.some(({ keyRemoved }) => keyRemoved) && declaresAbsence(type, before)
    : decision.action === "update" && isLiveReadType(type) && isWhollyKnown(after);

/** Checks whether the selection of a partial run leaves out a step, or some of its instances. */
export const omitsSteps = (coverage: SelectedStepAndHostCounts | undefined): boolean =>
  coverage !== undefined && (coverage.steps.chosen < coverage.steps.all || coverage.omitsInstances === true);

/** Checks whether a change is an update of the state alone. The provider changes `revision` if an update touches the host. */
export function updatesOnlyState({ decision, before, after }: PlannedChange): boolean {
  const [old, now] = [before, after].map((object) => getFields(object)?.get("revision"));
  return decision.action === "update" && old !== undefined && now !== undefined && valuesEqual(old, now);
}

/**
 * Returns all instances in the state that a plan excludes, in no particular order. This is slow for a large state.
 *
 * @throws DisplayableError if a stored object is invalid
 */
export const listLeftOut = ({ leftOut = [], listBypassed }: Plan): readonly PlannedChange[] => [
  ...leftOut,
  ...(listBypassed?.() ?? []),
];

/**
 * Marks a plan as partial after filtering with options such as `-limit`. Unchanged instances that do not match the
 * filter are moved from `changes` to `leftOut`.
 * @param coverage the number of selected steps and hosts, or undefined to return the plan unchanged
 */
export function narrowPlan(
  plan: Plan,
  coverage: SelectedStepAndHostCounts | undefined,
  isChosen: (address: string) => boolean,
): Plan {
  if (coverage === undefined) return plan;
  const isLeftOut = ({ address, decision, movedFrom }: PlannedChange): boolean =>
    decision.action === "none" &&
    decision.reasons.length === 0 &&
    movedFrom === undefined &&
    !isChosen(address);
  return {
    ...plan,
    isPartial: true,
    coverage,
    changes: plan.changes.filter((change) => !isLeftOut(change)),
    leftOut: plan.changes.filter(isLeftOut).map(({ unread: _, ...change }) => change),
  };
}

/** @module Defines the form in which every engine passes a planned instance to `reviewPlan`. */

import type { SourceRange } from "../../diagnostics/source.ts";
import type { Key } from "../../model/key.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { kinds } from "../../resources/index.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import type { StepIdentity } from "../../values/step-name.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { PlanResponse } from "../provider.ts";

/** The plan for one instance, which may be to leave it unchanged. Its values have no sensitivity marks. */
export interface Change {
  /** The resource type, such as `conn3x_file`. It may belong to another provider. */
  readonly type: string;
  readonly decision: Decision;
  /** The refreshed object, or null for a create. */
  readonly before: Value;
  /** The planned object, or null for a delete. */
  readonly after: Value;
  /** The sensitive paths of the planned object. */
  readonly marks: readonly ValuePathWithMarks[];
  /** The sensitive paths of the stored object. An engine that sets `priorPrivate` must also set this. */
  readonly priorMarks?: readonly ValuePathWithMarks[] | undefined;
  /** The name of the instance. If the engine hides addresses, its address is a description for messages. */
  readonly subject: StepIdentity;
  /** The address of the resource. If the engine hides addresses, it is any string that identifies the instance. */
  readonly resource: string;
  /** The addresses of all resources that are applied before this one, if they are known. */
  readonly predecessors?: readonly string[] | undefined;
  /** The addresses of the resources that its expressions refer to, if they are known. */
  readonly references?: readonly string[] | undefined;
  /** The position of the instance's circuit among those with the same host name, if the engine enforces it (rule X13). */
  readonly circuitRank?: number | undefined;
  readonly range?: SourceRange | undefined;
  /**
   * Set if this run does not apply the instance. A `foreign` instance belongs to another shard. An `unselected` one only
   * prevents the loss of data, because the next complete run restores any other object.
   */
  readonly outside?: "foreign" | "unselected" | undefined;
  /** Whether the instance may contradict others, as the steps of a procedure do. */
  readonly mayContradict?: boolean | undefined;
  /** Whether a handler that is not in the state may be pending. External engines delete a handler to make it so (rule C17). */
  readonly mayBePending?: boolean | undefined;
  /** The canonical names that the host reported for either object, such as `/run/x` for `/var/run/x`. */
  readonly realNames?: RealNames | undefined;
  /** The canonical names that the refresh reported. */
  readonly priorRealNames?: RealNames | undefined;
  /** The private data of the stored object, if the engine reveals it. */
  readonly priorPrivate?: Uint8Array | undefined;
  /** See `PlanRequest.kept`. */
  readonly kept?: readonly Key[];
  /** The result of `enforcedSettings` for the configuration. By default, it is derived from the planned object. */
  readonly wanted?: ReadonlySet<string> | undefined;
  /** See `Provider.listDeliveredFiles`. It is only set if another instance may replace one of the files. */
  readonly deliveredFiles?: ReadonlySet<string> | undefined;
  readonly currentFiles?: PlanResponse["currentFiles"];
  readonly addSecrets?: PlanResponse["addSecrets"];
  readonly deferredErrors?: PlanResponse["deferredErrors"];
  readonly removalErrors?: PlanResponse["removalErrors"];
}

/** Checks whether a change has a planned object that must not conflict with the others. */
export const isCompared = ({ type, decision, after, outside, mayContradict }: Change): boolean =>
  !decision.isSuspended && !mayContradict && outside !== "unselected" && !isNull(after) && kinds.has(type);

/** Combines the names from the refresh and from the plan of an instance, for `Change.realNames`. */
export function mergeRealNames(
  prior: RealNames | undefined,
  planned: RealNames | undefined,
): RealNames | undefined {
  if (planned === undefined) return prior;
  if (prior === undefined || prior === planned) return planned;
  return { ...prior, ...planned };
}

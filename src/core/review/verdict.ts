/** @module Defines the result of `reviewPlan` for one change. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Key } from "../../model/key.ts";
import type { Decision, KeepOnHostReason } from "../../revision/plan-decision.ts";

/** The effect of the rest of the plan on one change. */
export interface Verdict {
  /** The decision that replaces the provider's. */
  readonly decision: Decision;
  /** The reason why a removal must leave the old object on the host. */
  readonly retention?: Extract<KeepOnHostReason, "shared" | "same_object" | "managed_contents">;
  /** The address of the instance that takes over the old object of a removal or an update. It can be the instance itself. */
  readonly retainedBy?: string;
  /** See `ApplyRequest.kept`. */
  readonly kept?: readonly Key[];
  /** The errors with which the apply would fail. They have no location yet, and may quote sensitive values. */
  readonly errors?: readonly Diagnostic[] | undefined;
}

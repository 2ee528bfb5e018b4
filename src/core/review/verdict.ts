/** @module Defines the result of `reviewPlan` for one change. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import type { KeptParts } from "../claims/shared-parts.ts";
import type { ObjectRetentionReason } from "../objects/object-claims.ts";

/** The effect of the rest of the plan on one change. */
export interface Verdict {
  /** The decision that replaces the provider's. */
  readonly decision: Decision;
  /** Set if the apply must leave the old object on the host. */
  readonly retention?: ObjectRetentionReason;
  /** The parts of the old object that the apply must leave on the host. */
  readonly keptParts?: KeptParts;
  /** The errors with which the apply would fail. They have no location yet, and may quote sensitive values. */
  readonly errors?: readonly Diagnostic[];
}

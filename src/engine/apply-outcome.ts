/** @module Types that describe the result of an apply. */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Value } from "../values/value.ts";

/** The result of an apply: instance counts by action, failures, outputs and diagnostics. */
export interface ApplyOutcome {
  /** Set if the client could not follow a sharded run to its end. The counts and lists must then not be reported. */
  readonly isUnknown?: true;
  readonly created: number;
  readonly updated: number;
  readonly replaced: number;
  /** The number of deleted instances, including those whose replacement failed after the old object was deleted. */
  readonly deleted: number;
  /** The number of resource instances that were removed from the state but left in place on the host, if known. */
  readonly kept?: number;
  /** The number of imported instances, if known. */
  readonly imported?: number;
  readonly failed: readonly FailedInstance[];
  /** The addresses of instances that were skipped because an earlier instance failed or the run was stopped. */
  readonly notDone: readonly string[];
  /** The addresses of the planned handlers that are still pending after the run. */
  readonly unrecordedHandlers?: readonly string[];
  /** The hosts whose `after` actions are pending at the end of the run, if any, with one warning for each block. */
  readonly inMaintenance?: { readonly hosts: readonly string[]; readonly warnings: readonly Diagnostic[] };
  /** The handlers that had not yet run when a step failed on their host, and that may resolve the failure. */
  readonly pendingHandlers?: readonly PendingHandler[];
  /**
   * The addresses of instances that could not be refreshed during planning, but were refreshed after the apply and
   * showed no drift.
   */
  readonly confirmed?: ReadonlySet<string>;
  /** The output values in the state after the apply. Sensitive values are flagged as sensitive. */
  readonly outputs: ReadonlyMap<string, Value>;
  readonly diagnostics: readonly Diagnostic[];
}

/** A host on which the `after` actions of one `maintenance` block are pending. */
export interface HostInMaintenance {
  /** The name of the circuit or procedure. */
  readonly circuit: string;
  readonly isProcedure?: true;
  /** The name of the `maintenance` block. */
  readonly block: string;
  readonly host: string;
}

/** Checks whether an apply completed every planned change. */
export const isComplete = ({ failed, notDone }: ApplyOutcome): boolean =>
  failed.length === 0 && notDone.length === 0;

export interface FailedInstance {
  readonly address: string;
  readonly host: string | undefined;
  readonly member: string | undefined;
  /** A one-line description of the failure. */
  readonly reason: string;
}

/** The instance addresses of a failed step and of a handler that is still pending on the same host. */
export interface PendingHandler {
  readonly step: string;
  readonly handler: string;
  /**
   * The addresses of the later, unapplied steps that notify the handler, if it acts on the object of the failed step.
   * They may repair that object, but the failure blocks them in every apply.
   */
  readonly repairs?: readonly string[];
}

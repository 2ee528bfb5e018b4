/** @module Decides between the old and the new files of a handler that has failed or cannot run (rule C24). */

export interface RestoreEvidence {
  /**
   * How far the handler has come. It is `incomplete` if a notifying step has not been applied, or if an interrupt has ended
   * the verification. It is `complete` if the handler has all its files, but another failure keeps it from running.
   */
  readonly stage: "failed" | "incomplete" | "complete";
  /** The result of the handler's `check` blocks with the new files. */
  readonly check: "passed" | "failed" | "missing";
  /** Whether the files belong to the network or the firewall. */
  readonly isNetwork: boolean;
  /** Whether the handler has never succeeded, and its service was stopped. */
  readonly isFirstStart: boolean;
  /** Whether the handler sets `restore_on_failure = true`. */
  readonly isRequested: boolean;
  /** Whether something has run that the old files may not suit. */
  readonly followsMigration: boolean;
}

export type RestoreDecision =
  | { readonly files: "old"; readonly reason: "network" | "failed" | "incomplete" | "untested" }
  | { readonly files: "new"; readonly reason: "first_start" | "migration" | "tested" };

/** Returns the files that the host should have. The first case that applies decides. */
export function decideRestore(evidence: RestoreEvidence): RestoreDecision {
  const { stage, check, isNetwork, isFirstStart, isRequested, followsMigration } = evidence;
  const hasFailed = stage === "failed" || check === "failed";
  // The next boot would load files that no login has tested.
  if (isNetwork) return { files: "old", reason: "network" };
  if (isFirstStart) return { files: "new", reason: "first_start" };
  if (hasFailed && isRequested) return { files: "old", reason: "failed" };
  if (followsMigration) return { files: "new", reason: "migration" };
  if (stage === "incomplete") return { files: "old", reason: "incomplete" };
  if (hasFailed) return { files: "old", reason: "failed" };
  if (check === "missing") return { files: "old", reason: "untested" };
  return { files: "new", reason: "tested" };
}

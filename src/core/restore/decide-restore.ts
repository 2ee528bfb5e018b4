/** @module Decides between the old and the new files of a handler that the run will not finish (rule C24). */

export interface RestoreEvidence {
  /** Whether a notifying step has not been applied, or the handler was interrupted before it had verified the new files. */
  readonly isDoubtful: boolean;
  /** Whether this apply or an earlier one has made a change that the old files may not suit, such as an upgrade. */
  readonly hasLastingChange: boolean;
  /** The result of the handler's `check` blocks with the new files. It is `missing` if there are none. */
  readonly check: "not_run" | "missing" | "passed" | "failed";
}

/** Returns what happens to the files, or `run_check` if that depends on a check that has not run yet. */
export function decideRestore({ isDoubtful, hasLastingChange, check }: RestoreEvidence) {
  if (check === "failed" || (isDoubtful && !hasLastingChange)) return "restore";
  if (check === "not_run") return "run_check";
  return check === "passed" && !isDoubtful ? "keep" : "keep_and_warn";
}

/** @module Decides between the old and the new files of a handler that the run will not finish (rule C24). */

/** The result of a handler's `check` blocks. It is `missing` if there are none. */
export type CheckResult =
  { readonly status: "passed" | "missing" } | { readonly status: "failed"; readonly detail: string };

interface RestoreEvidence {
  /** Whether a notifying step has not been applied, or the handler was interrupted before it had verified the new files. */
  readonly isDoubtful: boolean;
  /** Whether this apply or an earlier one has made a change that the old files may not suit, such as an upgrade. */
  readonly hasLastingChange: boolean;
}

/**
 * Returns what happens to the files, with the result of the check if the decision has needed it.
 *
 * @param runChecks checks the new files
 */
export async function decideRestore(
  { isDoubtful, hasLastingChange }: RestoreEvidence,
  runChecks: () => Promise<CheckResult>,
) {
  if (isDoubtful && !hasLastingChange) return { decision: "restore", check: undefined } as const;
  const check = await runChecks();
  if (check.status === "failed") return { decision: "restore", check } as const;
  return { decision: check.status === "passed" && !isDoubtful ? "keep" : "keep_and_warn", check } as const;
}

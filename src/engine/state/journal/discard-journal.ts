/** @module Removes a journal that cannot be recovered, for `conn3x state discard-journal`. */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { withStateLock } from "../edit.ts";
import { BackendError, type StateBackend } from "../state-backend.ts";
import { readJournal } from "./journal.ts";

export interface DiscardJournalResult {
  /** The name of the journal that was removed. It is absent if no journal exists. */
  readonly discarded?: string | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Locks the state and removes its journal without changing the state.
 *
 * @param lockTimeout the time to wait for the state lock, in milliseconds
 * @param force whether to remove a journal that the next run could recover
 */
export async function discardJournal(
  path: StateBackend,
  lockTimeout: number,
  force: boolean,
): Promise<DiscardJournalResult> {
  let discarded: string | undefined;
  const diagnostics = await withStateLock(
    { path, operation: "state discard-journal", lockTimeout },
    async (backend) => {
      const condition = await inspectJournal(backend, force);
      if (condition === "missing") return [];
      const { name } = backend.journal;
      if (condition === "recoverable" && !force) return [recoverableJournalError(name)];
      await backend.journal.replace([]);
      discarded = name;
      return [];
    },
  );
  return { discarded, diagnostics };
}

async function inspectJournal(
  backend: StateBackend,
  force: boolean,
): Promise<"missing" | "recoverable" | "unusable"> {
  // Reading the state first ensures that a wrong encryption key is not mistaken for a corrupt journal.
  const hash = await backend.readCurrentHash();
  try {
    const lines = await backend.journal.read();
    if (lines === undefined) return "missing";
    return readJournal(lines, hash).kind === "fits" ? "recoverable" : "unusable";
  } catch (error) {
    const code = error instanceof BackendError ? error.diagnostic.code : "";
    // Other encryption settings might still recover the journal, so these errors require -force.
    const needsOtherKey = ["state-decryption-failed", "unencrypted-data-refused", "state-encrypted"].includes(
      code,
    );
    if (code === "state-journal-corrupt" || (force && needsOtherKey)) return "unusable";
    throw error;
  }
}

const recoverableJournalError = (name: string): Diagnostic =>
  errorDiagnostic(
    "state-journal-recoverable",
    "State journal can be recovered",
    `The changes in ${name} match the state, so the journal was kept. Run "conn3x plan" to save them in the state. To discard them anyway, pass -force.`,
  );

/** @module Reads a state without locking or writing it. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { checkSchemaVersions } from "./check-schema-versions.ts";
import { toBackend } from "./file-backend.ts";
import { applyEntries, corruptJournalError, readJournal } from "./journal/journal.ts";
import { readState } from "./read-state.ts";
import { MutableState, type StateFile } from "./state.ts";
import { diagnosticFromBackendError, type StateBackend, type StateLocation } from "./state-backend.ts";
import type { UnfinishedChanges } from "./unfinished-changes.ts";

export type ReadStateWithoutLockResult =
  | { readonly file: StateFile; readonly begun?: UnfinishedChanges; readonly problem?: undefined }
  | { readonly file?: undefined; readonly begun?: undefined; readonly problem: Diagnostic };

/**
 * Returns the state, including the changes in the journal of an interrupted run. A missing file is treated as an empty
 * state.
 */
export async function peekState(location: StateLocation): Promise<ReadStateWithoutLockResult> {
  const backend = toBackend(location);
  return readStateWithJournal(backend).finally(() => backend.close());
}

/** Reads the state like {@link peekState}, but leaves the backend open, because it may hold the caller's lock. */
export async function readStateWithJournal(
  backend: StateBackend,
  retries = 2,
): Promise<ReadStateWithoutLockResult> {
  try {
    const { content, problem: emptied } = await backend.read();
    if (emptied !== undefined) return { problem: emptied };
    const { state: file, problem } = readState(content ?? "", backend.name);
    if (problem !== undefined) return { problem };
    const newer = checkSchemaVersions(file);
    if (newer !== undefined) return { problem: newer };
    const journal = await backend.journal.read();
    if (journal === undefined) return { file };
    const read = readJournal(journal, backend.computeHash(content));
    if (read.kind === "damaged") return { problem: corruptJournalError(backend, read) };
    if (read.kind === "misfit") {
      // The holder of the lock may have saved the state and started a new journal between the two reads.
      const isOutdated = retries > 0 && (await backend.readCurrentHash()) !== backend.computeHash(content);
      return isOutdated
        ? readStateWithJournal(backend, retries - 1)
        : { problem: journalMismatchError(backend) };
    }
    const state = new MutableState(file);
    applyEntries(state, read.entries);
    const lineage = file.lineage === "" ? read.base.lineage : file.lineage;
    return { file: state.toFile({ serial: file.serial, lineage }), begun: read.begun };
  } catch (error) {
    return {
      problem: diagnosticFromBackendError(error, "state-read-failed", "Failed to read state", backend.name),
    };
  }
}

const journalMismatchError = ({ journal, name }: StateBackend): Diagnostic =>
  errorDiagnostic(
    "state-journal-read-failed",
    "Failed to read state journal",
    `The changes of an interrupted run are recorded in ${journal.name}, which does not match ${name}. Run "conn3x plan" for details.`,
  );

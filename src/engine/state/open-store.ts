/** @module Opens a state for reading and writing. */

import { qualifyProviderSource } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { once } from "../../values/memoize.ts";
import { checkSchemaVersions } from "./check-schema-versions.ts";
import { checkObsoleteErroredState } from "./errored-state.ts";
import { toBackend } from "./file-backend.ts";
import {
  applyEntries,
  corruptJournalError,
  type JournalBaseVersion,
  readJournal,
} from "./journal/journal.ts";
import { readState } from "./read-state.ts";
import { MutableState, type StateFile } from "./state.ts";
import { diagnosticFromBackendError, type StateBackend, type StateLocation } from "./state-backend.ts";
import type { StateStore } from "./store.ts";
import { StateStoreWriter } from "./store-writer.ts";
import { UnfinishedChanges } from "./unfinished-changes.ts";

export type OpenStateStoreResult =
  | {
      readonly store: StateStore;
      /** Warnings about files that an earlier run left behind. */
      readonly warnings: readonly Diagnostic[];
      readonly problem?: undefined;
    }
  | { readonly store?: undefined; readonly warnings?: undefined; readonly problem: Diagnostic };

/**
 * Reads the state and recovers any changes from the journal of an interrupted run. The caller must hold the state lock.
 *
 * @param declaredSource the provider's source address in the configuration, if it declares one. The next write records it.
 * @param keepsNote selects the notes of the interrupted run to keep. By default, all of them are dropped.
 */
export async function openStore(
  location: StateLocation,
  declaredSource?: string,
  keepsNote: (note: string) => boolean = () => false,
): Promise<OpenStateStoreResult> {
  const backend = toBackend(location);
  try {
    return await open(backend, declaredSource, keepsNote);
  } catch (error) {
    return {
      problem: diagnosticFromBackendError(error, "state-read-failed", "Failed to read state", backend.name),
    };
  }
}

async function open(
  backend: StateBackend,
  declaredSource: string | undefined,
  keepsNote: (note: string) => boolean,
): Promise<OpenStateStoreResult> {
  const { content, needsReencryption = false, problem: emptied } = await backend.read();
  if (emptied !== undefined) return { problem: emptied };
  const { state: file, problem } = readState(content ?? "", backend.name);
  if (problem !== undefined) return { problem };
  const newer = checkSchemaVersions(file);
  if (newer !== undefined) return { problem: newer };
  // A plan normally does not need the hash, which takes a quarter of the time to open a large state.
  const getHash = once(() => backend.computeHash(content));
  const state = new MutableState(
    declaredSource === undefined ? file : withProviderSource(file, declaredSource),
  );
  const journal = await backend.journal.read();
  const createWriter = (begun: UnfinishedChanges) =>
    Object.assign(new StateStoreWriter(backend, file, state, getHash, begun), { needsReencryption });
  if (journal === undefined) return { store: createWriter(new UnfinishedChanges()), warnings: [] };
  const read = readJournal(journal, getHash());
  if (read.kind === "damaged") return { problem: corruptJournalError(backend, read) };
  if (read.kind === "misfit") return { problem: journalMismatchError(backend, file, read.base) };
  applyEntries(state, read.entries);
  const begun = dropCompletedChanges(read.begun, state);
  const writer = createWriter(begun);
  writer.notes = read.notes.filter(keepsNote);
  const problems = await writer.recoverJournal(read.base.lineage, read.entries.length > 0);
  if (problems.length > 0) return { problem: problems[0]! };
  return {
    store: writer,
    warnings:
      backend.isRemote && !backend.isShard && read.entries.length > 0
        ? await checkObsoleteErroredState(writer.identity)
        : [],
  };
}

/** Sets the provider's address. An address that Terraform recorded for the same source is kept. */
const withProviderSource = (file: StateFile, source: string): StateFile =>
  file.providerSource === qualifyProviderSource(source, "registry.terraform.io")
    ? file
    : { ...file, providerSource: qualifyProviderSource(source) };

/**
 * Returns the creates and updates from a killed run that still need recovery. A create is dropped if its instance is
 * now in the state, and an update is dropped if its instance has been removed.
 */
function dropCompletedChanges(begun: UnfinishedChanges, state: MutableState): UnfinishedChanges {
  const open = new UnfinishedChanges();
  for (const [address, { module, type, name, instances }] of begun.resources) {
    for (const instance of instances.values())
      if (state.get(address, instance.key) === undefined || begun.isUpdating(address, instance.key))
        open.begin(type, name, instance, module);
  }
  for (const { resource, key } of begun.updates())
    if (state.get(resource, key) !== undefined) open.beginUpdate(resource, key);
  return open;
}

const journalMismatchError = (
  { journal, name }: StateBackend,
  file: StateFile,
  base: JournalBaseVersion,
): Diagnostic =>
  errorDiagnostic(
    "state-journal-mismatch",
    "State journal does not match the state",
    `The changes of an interrupted run are recorded in ${journal.name}, based on serial ${base.serial} of lineage ${base.lineage}. ` +
      `Another program has since written ${name}, which is now at serial ${file.serial} of lineage ${file.lineage === "" ? "none" : file.lineage}. ` +
      `Conn3x did not change the journal or the state. Restore the older state to recover the journal's changes, or run "conn3x state discard-journal" to continue without them.`,
  );

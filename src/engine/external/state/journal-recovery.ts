/** @module Handles the embedded engine's journals before an external engine moves or deletes a state. */
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import type { EncryptionInputs } from "../../encryption/load-keyring.ts";
import { prepareStateEncryption } from "../../encryption/with-encryption.ts";
import { isSupportedBackend } from "../../state/backend/backends.ts";
import { createBackend } from "../../state/backend/configured-backend.ts";
import { readEngineRecord } from "../../state/backend/saved-backend-config.ts";
import { deleteWorkspace, listWorkspaces } from "../../state/backend/workspace-operations.ts";
import { findJournal, findJournalIn, recoverJournal, uncheckedJournalWarning } from "./external-state.ts";
import type { RecoveryJournalLocation } from "./journal-backend.ts";

/**
 * Saves the journal of each workspace in the backend that the engine's last `init` recorded. The engine's migration
 * copies only the states.
 *
 * @param lockTimeout the time to wait for each state lock, in milliseconds
 */
export async function mergePreviousJournals(
  inputs: EncryptionInputs,
  lockTimeout: number,
): Promise<readonly Diagnostic[]> {
  const { type, settings } = (await readEngineRecord(process.env)) ?? { type: "local", settings: {} };
  // The embedded engine cannot have written a journal with settings that it rejects.
  const open = (workspace: string) =>
    createBackend({ type, block: settings }, {}, process.env, () => undefined, workspace);
  const catalog = isSupportedBackend(type) ? open(defaultWorkspace) : undefined;
  if (catalog === undefined) return [];
  const { names, problem } = await listWorkspaces(catalog);
  if (problem !== undefined) return [uncheckedJournalWarning(problem)];
  const diagnostics: Diagnostic[] = [];
  for (const name of names) {
    diagnostics.push(...(await recoverJournal(await findJournalIn(open(name)), inputs, lockTimeout)));
    if (hasErrors(diagnostics)) break;
  }
  return diagnostics;
}

/**
 * Deletes a workspace. If it has a journal, the embedded engine deletes it, because the external engine would neither
 * count the journal's objects nor remove the journal.
 *
 * @param deleteWithEngine deletes the workspace with the external engine
 */
export async function deleteWorkspaceAndJournal(
  where: Required<RecoveryJournalLocation> & EncryptionInputs,
  { lockTimeout, force }: { readonly lockTimeout: number; readonly force: boolean },
  deleteWithEngine: () => Promise<readonly Diagnostic[]>,
): Promise<readonly Diagnostic[]> {
  const { backend, diagnostics } = await findJournal(where);
  if (backend === undefined)
    return hasErrors(diagnostics) ? diagnostics : [...diagnostics, ...(await deleteWithEngine())];
  return deleteWorkspace((await prepareStateEncryption(where))(backend), where.workspace, lockTimeout, force);
}

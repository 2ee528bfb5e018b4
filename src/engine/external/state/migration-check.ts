/**
 * @module Checks a migration before an external engine runs it. With `-force-copy`, the engine overwrites any state in
 * the new backend, even if a colleague or the embedded engine has already migrated the state and applied changes.
 */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import type { EncryptionInputs } from "../../encryption/load-keyring.ts";
import { prepareStateEncryption } from "../../encryption/with-encryption.ts";
import { isSupportedBackend } from "../../state/backend/backends.ts";
import {
  createBackend,
  detectBackendChange,
  readBackendDeclaration,
} from "../../state/backend/configured-backend.ts";
import { migrationConflictError, parseBackendConfigOptions } from "../../state/backend/init-backend.ts";
import { readEngineRecord, readRecord } from "../../state/backend/saved-backend-config.ts";
import { listWorkspaces } from "../../state/backend/workspace-operations.ts";
import { hasSameContent } from "../../state/edit.ts";
import { peekState } from "../../state/read-without-lock.ts";
import { isEmptyState, type StateFile } from "../../state/state.ts";

const ignore = (): undefined => undefined;

/**
 * Returns an error if the engine's migration would overwrite a state or miss the previous backend. Backends and states
 * that the embedded engine cannot read are not checked.
 *
 * @param backendConfig the values of the `-backend-config` options
 * @param program the value of `-engine`
 */
export async function checkMigration(
  inputs: EncryptionInputs & { readonly configuration: Pick<Configuration, "backend"> },
  backendConfig: readonly string[],
  program: string,
): Promise<Diagnostic | undefined> {
  const init = `conn3x init -engine=${program}`;
  const next = readBackendDeclaration(inputs.configuration.backend, ignore);
  const engineRecord = await readEngineRecord(process.env);
  if (engineRecord === undefined) {
    const { record } = await readRecord();
    if (record !== undefined && detectBackendChange(record, next)) return unknownSourceError(init);
  }
  const previous = { type: engineRecord?.type ?? "local", block: engineRecord?.settings ?? {} };
  if (!isSupportedBackend(previous.type) || !isSupportedBackend(next.type)) return undefined;
  const given = await parseBackendConfigOptions(backendConfig, next, undefined, ignore);
  const openSource = (workspace: string) => createBackend(previous, {}, process.env, ignore, workspace);
  const catalog = openSource(defaultWorkspace);
  if (catalog === undefined) return undefined;
  const withEncryption = await prepareStateEncryption(inputs);
  for (const workspace of (await listWorkspaces(catalog)).names ?? []) {
    const before = openSource(workspace);
    const after = createBackend(next, given, process.env, ignore, workspace);
    if (before === undefined || after === undefined || before.name === after.name) continue;
    const { file: source } = await peekState(withEncryption(before));
    const { file: destination } = await peekState(withEncryption(after));
    if (source !== undefined && destination !== undefined && losesData(source, destination))
      return migrationConflictError(before, after, init);
  }
  return undefined;
}

/** Checks whether copying `source` would overwrite anything but an earlier version or a copy of it. */
function losesData(source: StateFile, destination: StateFile): boolean {
  // The engine does not copy an empty state.
  if (isEmptyState(source) || destination.lineage === "") return false;
  const { lineage, serial } = source;
  if (destination.lineage === lineage ? destination.serial < serial : isEmptyState(destination)) return false;
  // The engine's own copy, which an interrupted migration leaves, has a new lineage.
  return !hasSameContent({ ...destination, lineage }, source);
}

const unknownSourceError = (init: string): Diagnostic =>
  errorDiagnostic(
    "state-migration-source-unknown",
    "Previous backend is not initialised for this engine",
    `Only the embedded engine has used the previous backend in this directory, so the external engine would copy nothing. Restore the previous backend block and run "${init}". Then change the block and repeat the migration. If the state is already in the new backend, omit -migrate-state.`,
  );

/**
 * @module Reads the state through OpenTofu or Terraform, which handle backends, workspaces and encryption. It also
 * recovers unsaved state changes from the journal of an interrupted embedded-engine run.
 */
import { constants } from "node:buffer";
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { makeRunDirectory } from "../../../platform/files/run-directory.ts";
import type { EncryptionInputs } from "../../encryption/load-keyring.ts";
import type { VariableCollector } from "../../encryption/static-scope.ts";
import { hasEncryptionSettings, prepareStateEncryption } from "../../encryption/with-encryption.ts";
import type { StateLocationOptions, VariableOption } from "../../engine.ts";
import { fileBackend } from "../../state/file-backend.ts";
import { type DiscardJournalResult, discardJournal } from "../../state/journal/discard-journal.ts";
import { openStore } from "../../state/open-store.ts";
import { readState } from "../../state/read-state.ts";
import { readTextIfExists } from "../../state/read-state-file.ts";
import type { ReadStateWithoutLockResult } from "../../state/read-without-lock.ts";
import {
  BackendError,
  diagnosticFromBackendError,
  requestFailures,
  requireStorableSize,
  type StateBackend,
} from "../../state/state-backend.ts";
import { type EngineExecutable, findProgram, queryEnvironment } from "../program/engine-executable.ts";
import { extractJson, runEngine } from "../program/engine-process.ts";
import { loadKeyVariables } from "../program/key-variables.ts";
import { stripErrorFormatting } from "../program/stderr-parser.ts";
import { openVariablePipes } from "../program/variable-pipes.ts";
import { type RecoveryJournalLocation, resolveJournalBackend } from "./journal-backend.ts";

export interface StatePullOptions {
  /** The configuration and its variables are needed only if the state is encrypted. */
  readonly configuration?: Configuration;
  readonly variables?: readonly VariableOption[];
  readonly loadVariables?: VariableCollector;
  readonly program: EngineExecutable;
  /** The path of the state file, or undefined to use the engine's configured backend. */
  readonly statePath?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly forceSignal?: AbortSignal | undefined;
}

export type StatePullResult =
  | { readonly text: string; readonly problem?: undefined }
  | { readonly text?: undefined; readonly problem: Diagnostic };

/** Returns the state as JSON text, which is empty if no state exists yet. The state is neither locked nor written. */
export async function readStateText(options: StatePullOptions): Promise<StatePullResult> {
  const { statePath, configuration, variables = [] } = options;
  if (statePath !== undefined) return readStateFileText(statePath, options);
  const needsVariables = variables.length > 0 && configuration && hasEncryptionSettings(configuration);
  if (!needsVariables) return runStatePull(options, []);
  // The command may run at the same time as a plan, so it needs its own pipes.
  const { path, remove } = await makeRunDirectory();
  const pipes = openVariablePipes(variables, path);
  try {
    return pipes.problems[0] ? { problem: pipes.problems[0] } : await runStatePull(options, pipes.args);
  } finally {
    pipes.close();
    remove();
  }
}

async function runStatePull(
  { program, signal, forceSignal }: StatePullOptions,
  variableArguments: readonly string[],
): Promise<StatePullResult> {
  const args = ["state", "pull", ...variableArguments];
  const pulled = await runEngine({ program, args, environment: queryEnvironment(), signal, forceSignal });
  if (pulled.status !== 0)
    return { problem: statePullError(program.path, stripErrorFormatting(pulled.stderr)) };
  const text = extractJson(pulled.stdout);
  // If a remote backend has no state yet, OpenTofu prints an empty state without a lineage.
  return { text: text.includes('"serial":0,"lineage":"","outputs":{},"resources":[]') ? "" : text };
}

/** Reads a file without the engine, because its `state pull` has no option for a path. */
async function readStateFileText(
  path: string,
  { configuration, loadVariables }: StatePullOptions,
): Promise<StatePullResult> {
  try {
    const text = (await readTextIfExists(path)) ?? "";
    const inputs = configuration && { configuration, variables: loadVariables ?? [] };
    return { text: inputs === undefined ? text : await decryptText(text, path, inputs) };
  } catch (error) {
    return { problem: diagnosticFromBackendError(error, "state-read-failed", "Failed to read state", path) };
  }
}

const decryptText = async (text: string, name: string, inputs: EncryptionInputs): Promise<string> =>
  String(
    (await (await prepareStateEncryption(inputs))(fileBackend(name)).decrypt?.(Buffer.from(text), name)) ??
      text,
  );

/** Decrypts a file such as `errored.tfstate`, because OpenTofu's `state push` accepts only clear text. */
export async function decryptPushedState(
  content: Buffer,
  inputs: EncryptionInputs,
): Promise<StatePullResult> {
  try {
    requireStorableSize("an external engine", content.length, constants.MAX_STRING_LENGTH);
    return { text: await decryptText(String(content), "The pushed state", inputs) };
  } catch (error) {
    if (!(error instanceof BackendError)) throw error;
    const { diagnostic } = error;
    if (diagnostic.code !== "unsupported-state-encryption") return { problem: diagnostic };
    const detail =
      'Only OpenTofu can decrypt the pushed state, but its "state push" accepts only clear text. Nothing was changed. Copy the file to terraform.tfstate in a new directory that has the same encryption block and no backend. Run "tofu state pull" there, and push its output.';
    return { problem: { ...diagnostic, detail } };
  }
}

/**
 * Fetches and parses the state with the engine's `state pull` command.
 *
 * @param engine `tofu`, `terraform` or the path of either program
 */
export async function pullState(
  engine: string,
  source: StateLocationOptions,
): Promise<ReadStateWithoutLockResult> {
  const found = await findProgram(engine);
  if ("problem" in found) return { problem: found.problem };
  const { program } = found;
  const configuration = source.hasVariableOptions ? await source.loadConfiguration() : undefined;
  const keys = configuration && { configuration, ...loadKeyVariables(configuration, source) };
  if (keys?.problems[0] !== undefined) return { problem: keys.problems[0] };
  const { text, problem: unread } = await readStateText({ program, ...keys });
  if (unread !== undefined) return { problem: unread };
  const { state, problem } = readState(text, `Output of ${program.path} state pull`);
  return state === undefined ? { problem } : { file: state };
}

export interface JournalSearchResult {
  /** The state backend, if it has a journal with changes that may not be in the state yet. */
  readonly backend?: StateBackend;
  /** The error for a journal that cannot be read, or a warning if its backend cannot be reached. */
  readonly diagnostics: readonly Diagnostic[];
}

/** Checks whether the embedded engine has left a journal, without locking the state. */
export const findJournal = async (where: RecoveryJournalLocation): Promise<JournalSearchResult> =>
  findJournalIn(await resolveJournalBackend(where));

/** Like {@link findJournal}, for a backend that is already resolved. It closes the backend. */
export async function findJournalIn(backend: StateBackend | undefined): Promise<JournalSearchResult> {
  if (backend === undefined) return { diagnostics: [] };
  try {
    return (await backend.journal.read()) === undefined ? { diagnostics: [] } : { backend, diagnostics: [] };
  } catch (error) {
    const { code, summary } = requestFailures.read;
    const problem = diagnosticFromBackendError(error, code, summary, backend.journal.name);
    // The engine may have credentials that the embedded engine cannot use. If not, it fails by itself.
    const isUnreachable = error instanceof BackendError && problem.code === code;
    return { diagnostics: [isUnreachable ? uncheckedJournalWarning(problem) : problem] };
  } finally {
    await backend.close();
  }
}

/** Converts the error for a backend that the embedded engine cannot reach to a warning. */
export const uncheckedJournalWarning = ({ detail }: Diagnostic): Diagnostic =>
  warningDiagnostic(
    "state-journal-unchecked",
    "Failed to check for an interrupted run",
    `${detail} If a run of the embedded engine was interrupted, this run may repeat its commands.`,
  );

const statePullError = (path: string, stderr: string): Diagnostic =>
  errorDiagnostic("state-read-failed", "Failed to read state", `${path} state pull failed:\n\n${stderr}`);

/**
 * Merges unsaved changes into the state after the embedded engine was killed. These changes are in a journal, which
 * OpenTofu and Terraform cannot read.
 * @param timeout the time to wait for the state lock, in milliseconds
 * @returns any warnings, and the errors that prevented the merge
 */
export const mergeJournal = async (
  where: RecoveryJournalLocation & EncryptionInputs,
  timeout: number,
): Promise<readonly Diagnostic[]> => recoverJournal(await findJournal(where), where, timeout);

/** Like {@link mergeJournal}, for the result of a search. */
export async function recoverJournal(
  { backend: stored, diagnostics }: JournalSearchResult,
  inputs: EncryptionInputs,
  timeout: number,
): Promise<readonly Diagnostic[]> {
  if (stored === undefined) return diagnostics;
  await using backend = (await prepareStateEncryption(inputs))(stored);
  const { lock, problem } = await backend.lock({ operation: "OperationTypeApply", timeout });
  if (lock === undefined) return [problem];
  const { problem: unread, warnings } = await openStore(backend);
  return [...(warnings ?? [unread]), ...(await lock.release())];
}

/** Removes the embedded engine's journal of an external engine's state. See {@link discardJournal}. */
export async function discardExternalJournal(
  where: RecoveryJournalLocation & EncryptionInputs,
  lockTimeout: number,
  force: boolean,
): Promise<DiscardJournalResult> {
  const path = await resolveJournalBackend(where);
  if (path === undefined) return { diagnostics: [] };
  return discardJournal((await prepareStateEncryption(where))(path), lockTimeout, force);
}

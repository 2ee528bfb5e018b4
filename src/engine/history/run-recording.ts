/**
 * @module Writes the record of a run. The record is saved before the first change and then periodically, so a killed run
 * leaves an incomplete record. Problems with the history are warnings, and never stop the run.
 */
import { hostname } from "node:os";
import { version } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { createRedactor } from "../../diagnostics/redactor.ts";
import { getLocalUser } from "../../platform/process/local-user.ts";
import { findRegisteredSecrets } from "../../values/secrets/secret-registry.ts";
import { listSecretVariableStrings } from "../inspect/static-evaluation.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { BackendError } from "../state/state-backend.ts";
import { groupChanges, mayHaveStarted } from "./change-groups.ts";
import type { RecordedCheck } from "./check-summary.ts";
import { readAuthorship } from "./commit-authorship.ts";
import { readConfigurationTrees } from "./configuration-trees.ts";
import { readGitStatus } from "./git-status.ts";
import { formatRecordKey, type HistoryStore, listRecordKeys, type RecordPart } from "./history-store.ts";
import { type HistoryLocation, openHistory } from "./open-history.ts";
import { describeStoreError, formatPart, parsePart } from "./record-format.ts";
import {
  type ChangeGroup,
  type CheckCoverage,
  isComparedWithCheckout,
  type RecordedChange,
  type RunStatus,
  type RunSummary,
} from "./run-record.ts";

/** The description of a run that is about to start. */
export interface RunDescription
  extends HistoryLocation,
    Pick<RunSummary, "id" | "operation" | "command" | "approval" | "reason"> {}

/** The record of a run in progress. */
export interface RunRecording {
  /** Schedules a save, because the result of a change is now known. */
  update(): void;
  /**
   * Saves the final record, and deletes the records that have expired. Call it or `abandon` exactly once.
   * @param errors the diagnostics of the run. Only the titles of errors are recorded.
   * @returns a warning if the history could not be written
   */
  finish(status: RunStatus, errors?: readonly Diagnostic[]): Promise<readonly Diagnostic[]>;
  /** Ends the recording without another save, which could overwrite the final record that a worker has written. */
  abandon(): Promise<void>;
}

const noRecording: RunRecording = { update() {}, finish: async () => [], async abandon() {} };

const defaultRetentionDays = 365;
const maxErrors = 10;
const maxTextLength = 500;
/** The time limit for each request to the store, in milliseconds. */
const saveTimeout = 15_000;
/** The minimum delay between saves in milliseconds. A large record is saved less often, to limit the cost to 5%. */
const minSaveDelay = 500;
const delayPerSaveTime = 20;

/**
 * Saves an incomplete record of a run. This function never rejects.
 * @param listChanges returns all changes of the run with their current results. It is called for each save.
 */
export async function startRecording(
  run: RunDescription,
  listChanges: () => Iterable<RecordedChange>,
): Promise<RunRecording> {
  if (run.settings.enabled === false) return noRecording;
  try {
    return await startSaving(run, await openHistory(run), listChanges);
  } catch (error) {
    return { ...noRecording, finish: async () => [notRecordedWarning(error, "The history")] };
  }
}

async function startSaving(
  run: RunDescription,
  store: HistoryStore,
  listChanges: () => Iterable<RecordedChange>,
): Promise<RunRecording> {
  // A worker has already recorded the run if another person approved it while the prompt was open.
  const earlier =
    run.project.configuration.fleet &&
    (await withTimeout(findRecordSummary(store, run.id)).catch(() => undefined));
  const started = new Date(earlier?.started ?? Date.now());
  const key = formatRecordKey(run.id, started);
  const header = await describeRun(run, started);
  const saved = new Map<RecordPart, string>();
  let saving: Promise<unknown> = Promise.resolve();
  let delay = minSaveDelay;
  let timer: NodeJS.Timeout | undefined;
  const write = async (end: RunEnd): Promise<void> => {
    const began = performance.now();
    for (const [part, text] of formatRecord({ ...header, ...end }, groupChanges(listChanges()))) {
      if (saved.get(part) !== text) await withTimeout(store.write(key, part, text));
      saved.set(part, text);
    }
    delay = Math.max(minSaveDelay, delayPerSaveTime * (performance.now() - began));
  };
  /** Queues a save after the previous one, so that an older record cannot replace a newer one. */
  const save = (end: RunEnd): Promise<void> => {
    const result = saving.then(() => write(end));
    saving = result.catch(() => undefined);
    return result;
  };
  // Each save writes the whole record, so only a failure of the last one has to be reported.
  const saveIncomplete = () => save({ status: "incomplete", errors: [] }).catch(() => undefined);
  await saveIncomplete();
  return {
    update() {
      timer ??= setTimeout(() => saveIncomplete().then(() => (timer = undefined)), delay).unref();
    },
    async abandon() {
      clearTimeout(timer);
      await saving;
      await withTimeout(store.close()).catch(() => undefined);
    },
    async finish(status, diagnostics = []) {
      clearTimeout(timer);
      const errors = listErrorTitles(diagnostics, run.project);
      try {
        await save({ status, finished: new Date().toISOString(), errors });
        return await withTimeout(removeExpiredRecords(store, run.settings.retention_days, started)).then(
          () => [],
          (error: unknown) => [notPrunedWarning(error, store.name)],
        );
      } catch (error) {
        return [notRecordedWarning(error, store.name)];
      } finally {
        await withTimeout(store.close()).catch(() => undefined);
      }
    },
  };
}

/**
 * Records a drift check that has ended, and deletes the records that have expired.
 * @throws BackendError or a system error
 */
export async function recordCheck(
  run: RunDescription,
  started: Date,
  { changes, coverage }: RecordedCheck,
  diagnostics: readonly Diagnostic[],
): Promise<void> {
  if (run.settings.enabled === false) return;
  const errors = listErrorTitles(diagnostics, run.project);
  const end: RunEnd = {
    status: errors.length === 0 ? "succeeded" : "failed",
    finished: new Date().toISOString(),
    errors,
  };
  const store = await openHistory(run);
  try {
    await saveRecord(store, { ...(await describeRun(run, started)), ...end }, changes, coverage);
    await withTimeout(removeExpiredRecords(store, run.settings.retention_days, started));
  } finally {
    await withTimeout(store.close());
  }
}

type RunEnd = Pick<RunSummary, "status" | "finished" | "errors">;

async function describeRun(run: RunDescription, started: Date) {
  const { id, operation, approval, engine, project } = run;
  const user = getLocalUser().name;
  const approver = process.env.CONN3X_APPROVER || (approval === "prompt" ? user : undefined);
  const { configuration } = project;
  const isCompared = isComparedWithCheckout(run);
  const [git, trees, authorship] = await Promise.all([
    readGitStatus(configuration.directory),
    isCompared && readConfigurationTrees(configuration),
    isCompared && readAuthorship(configuration.directory),
  ]);
  return {
    ...{ id, operation, started: started.toISOString(), user, machine: hostname() },
    command: maskSecrets(run.command, project),
    ...{ engine: engine.name, workspace: selectedWorkspace(process.env), version, approval },
    ...(approver !== undefined && { approver }),
    reason: maskText(run.reason, project),
    ...(git && { git: { ...git, subject: maskText(git.subject, project) } }),
    ...(git?.dirty === false && { ...(trees && { trees }), ...(authorship && { authorship }) }),
  };
}

/**
 * Writes the record of a run that has ended. It replaces a record with the same ID and start time.
 * @throws BackendError or a system error
 */
export async function saveRecord(
  store: HistoryStore,
  header: RecordHeader,
  groups: readonly ChangeGroup[],
  coverage?: CheckCoverage,
): Promise<void> {
  const key = formatRecordKey(header.id, new Date(header.started));
  for (const [part, text] of formatRecord(header, groups, coverage))
    await withTimeout(store.write(key, part, text));
}

/** Returns the summary of the run with this ID, or undefined if it has no readable record. */
export async function findRecordSummary(store: HistoryStore, id: string): Promise<RunSummary | undefined> {
  const found = (await listRecordKeys(store)).find((record) => record.id === id);
  return found && parsePart("summary", (await store.read(found.key, "summary")) ?? "");
}

/** Returns the distinct titles of the first errors, with secrets masked. */
export function listErrorTitles(
  diagnostics: readonly Diagnostic[],
  project: RecordedProject,
): readonly string[] {
  const titles = diagnostics.flatMap(({ severity, summary }) => (severity === "error" ? [summary] : []));
  return maskSecrets([...new Set(titles)].slice(0, maxErrors), project);
}

type RecordHeader = Omit<RunSummary, "hosts" | "results">;
type RecordedProject = Pick<RunDescription["project"], "configuration" | "variables">;

/** Formats the parts of a record. The summary is last, so that it never reports more than the other parts contain. */
function formatRecord(
  header: RecordHeader,
  groups: readonly ChangeGroup[],
  coverage?: CheckCoverage,
): readonly (readonly [RecordPart, string])[] {
  const started = groups.filter(mayHaveStarted);
  const hosts = [...new Set(started.flatMap((group) => group.hosts))];
  const results: Partial<Record<RecordedChange["result"], number>> = {};
  for (const group of groups)
    results[group.result] = (results[group.result] ?? 0) + (group.hosts.length || 1);
  return [
    ["index", formatPart("index", { hosts, steps: [...new Set(started.map(({ step }) => step))], coverage })],
    ["changes", formatPart("changes", groups)],
    ["summary", formatPart("summary", { ...header, hosts: hosts.length, results })],
  ];
}

/** Prepares a user's text for a summary, whose size is limited. */
export const maskText = (text: string | undefined, project: RecordedProject): string | undefined =>
  text ? maskSecrets([text], project)[0]!.slice(0, maxTextLength) : undefined;

function maskSecrets(strings: readonly string[], project: RecordedProject): readonly string[] {
  if (strings.length === 0) return strings;
  const { add, conceal } = createRedactor("(sensitive value)");
  for (const secret of listSecretVariableStrings(project.configuration, project.variables)) add(secret);
  for (const secret of findRegisteredSecrets(strings)) add(secret);
  return strings.map((text) => conceal(text));
}

/** Deletes the records that are older than the retention in days, which defaults to 365. With 0, all records are kept. */
export async function removeExpiredRecords(
  store: HistoryStore,
  retention: number | undefined,
  now: Date,
): Promise<void> {
  const days = retention ?? defaultRetentionDays;
  if (days === 0) return;
  const oldest = now.getTime() - days * 86_400_000;
  const expired = (await listRecordKeys(store)).filter(({ started }) => started.getTime() < oldest);
  if (expired.length > 0) await store.remove(expired.map(({ key }) => key));
}

/** Rejects with a `BackendError` if a request to the store exceeds its time limit. */
export function withTimeout<T>(work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const detail = `The history did not respond within ${saveTimeout / 1000} seconds.`;
    const timer = setTimeout(
      () => reject(new BackendError(notRecorded.code, notRecorded.summary, detail)),
      saveTimeout,
    );
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

const notRecorded = { code: "history-write-failed", summary: "Failed to record the run in the history" };

const notRecordedWarning = (error: unknown, name: string): Diagnostic =>
  warningDiagnostic(
    notRecorded.code,
    notRecorded.summary,
    `${describeStoreError(error, name)}\n\nThe run itself was not affected. To store the history in another directory or to disable it, set "history" in conn3x.json.`,
  );

const notPrunedWarning = (error: unknown, name: string): Diagnostic =>
  warningDiagnostic(
    "history-prune-failed",
    "Failed to delete expired history records",
    `${describeStoreError(error, name)}\n\nThe run was recorded. To keep all records, set "history": { "retention_days": 0 } in conn3x.json.`,
  );

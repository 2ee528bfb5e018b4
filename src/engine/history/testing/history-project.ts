/** @module Records runs in a temporary configuration directory, for the tests of the history. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, vi } from "vitest";
import { loadConfiguration } from "../../../compiler/index.ts";
import { embeddedEngine } from "../../embedded/embedded-engine.ts";
import { findRuns, type RunQuery } from "../find-runs.ts";
import { type HistoryLocation, openHistory } from "../open-history.ts";
import type { ChangeResult, RecordedChange } from "../run-record.ts";
import { startRecording } from "../run-recording.ts";

/** Runs each test of the file in a new temporary directory. */
export function useTemporaryDirectory(): void {
  beforeEach(() => {
    const [before, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), "conn3x-history-"))];
    process.chdir(directory);
    return () => {
      process.chdir(before);
      rmSync(directory, { recursive: true });
    };
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.unstubAllEnvs();
  });
}

/** Writes the files, and returns the location of the history of the resulting configuration. */
export async function createProject(
  files: Readonly<Record<string, string>> = {},
  overrides: Partial<HistoryLocation> = {},
): Promise<HistoryLocation> {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(name), { recursive: true });
    writeFileSync(name, text);
  }
  const configuration = await loadConfiguration(".", { kinds: new Map() });
  return {
    project: { configuration, variables: [], statePath: undefined },
    engine: embeddedEngine,
    settings: {},
    ...overrides,
  };
}

/** Returns the ID of the run with a number, such as `000000000002`. */
const runId = (number: number): string => String(number).padStart(12, "0");

/**
 * Records a successful run that started at midnight UTC on the given day of January 2027, and returns its warnings.
 * @param changes strings of the form `STEP HOST` or `STEP HOST RESULT`
 */
export async function recordRun(location: HistoryLocation, day: number, ...changes: readonly string[]) {
  vi.setSystemTime(Date.UTC(2027, 0, day));
  const recorded = changes.map((text): RecordedChange => {
    const [step = "", host, result = "succeeded"] = text.split(" ");
    return { step, host, action: "update", result: result as ChangeResult };
  });
  const run = { ...location, id: runId(day), operation: "apply", command: [], approval: "none" } as const;
  return (await startRecording(run, () => recorded)).finish("succeeded");
}

export const anyRun: RunQuery = { hosts: [], steps: [], since: -Infinity, until: Infinity, count: Infinity };

/** Returns the days of the matching runs, and the causes of the unreadable records. */
export async function listRuns(location: HistoryLocation, query: Partial<RunQuery> = {}) {
  const store = await openHistory(location);
  const { runs, unreadable } = await findRuns(store, { ...anyRun, ...query }).finally(store.close);
  return [...runs.map(({ id }) => Number(id)), ...unreadable.map(({ cause }) => cause)];
}

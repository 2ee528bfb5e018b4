/** @module Finds and reads the records of a history. A record is read only as far as the filters require. */
import { isHostSelected } from "../evaluate/hosts/host-pattern.ts";
import { createStepMatcher, parseStepPath } from "../select/step-pattern.ts";
import { BackendError } from "../state/state-backend.ts";
import { mayHaveStarted } from "./change-groups.ts";
import { isEncrypted } from "./encrypted-store.ts";
import { type HistoryStore, listRecordKeys, type RecordPart } from "./history-store.ts";
import { parsePart } from "./record-format.ts";
import type { ChangeGroup, RecordContent, RunIndex, RunSummary } from "./run-record.ts";

/** Selects changes with the patterns of `-limit` and `-step`. An empty list selects everything. */
export interface ChangeFilter {
  readonly hosts: readonly string[];
  readonly steps: readonly string[];
}

export interface RunQuery extends ChangeFilter {
  /** The earliest and the latest start time, in milliseconds since the epoch. Both are inclusive. */
  readonly since: number;
  readonly until: number;
  /** The operation, or its first words, as in `state` for `state rm`. */
  readonly operation?: string | undefined;
  /** The maximum number of runs. */
  readonly count: number;
}

/** A record that could not be read. `damaged` includes records of other programs and of newer versions. */
export interface UnreadableRecord {
  readonly key: string;
  readonly cause: "damaged" | "encrypted";
}

export interface FoundRuns {
  /** The matching runs, newest first. */
  readonly runs: readonly RunSummary[];
  /** Whether older runs match too. */
  readonly hasMore: boolean;
  readonly unreadable: readonly UnreadableRecord[];
}

/** A recorded run. `changes` is undefined if only its summary is readable. */
export interface RunRecord {
  readonly summary: RunSummary;
  readonly changes: readonly ChangeGroup[] | undefined;
}

export class UnreadableRecordError extends Error {
  readonly record: UnreadableRecord;

  constructor(record: UnreadableRecord) {
    super(record.key);
    this.record = record;
  }
}

/**
 * Returns the newest runs that have a change which matches the query and was not skipped.
 * @throws BackendError or a system error if the store cannot be read
 */
export async function findRuns(store: HistoryStore, query: RunQuery): Promise<FoundRuns> {
  const runs: RunSummary[] = [];
  const unreadable: UnreadableRecord[] = [];
  const matcher = createChangeMatcher(query);
  for (const { key, started } of await listRecordKeys(store)) {
    if (started.getTime() < query.since || started.getTime() > query.until) continue;
    try {
      if (!(await hasMatchingChange(store, key, matcher))) continue;
      const { operation } = query;
      const summary = operation === undefined ? undefined : await readPart(store, key, "summary");
      if (summary !== undefined && !`${summary.operation} `.startsWith(`${operation} `)) continue;
      if (runs.length === query.count) return { runs, hasMore: true, unreadable };
      runs.push(summary ?? (await readPart(store, key, "summary")));
    } catch (error) {
      if (!(error instanceof UnreadableRecordError)) throw error;
      unreadable.push(error.record);
    }
  }
  return { runs, hasMore: false, unreadable };
}

/**
 * Reads one record, and keeps the changes that match the filter.
 * @throws BackendError if the database cannot be read
 */
export async function readRun(
  store: HistoryStore,
  key: string,
  filter: ChangeFilter,
): Promise<RunRecord | UnreadableRecord> {
  let summary: RunSummary | undefined;
  try {
    summary = await readPart(store, key, "summary");
    return { summary, changes: createChangeMatcher(filter).select(await readPart(store, key, "changes")) };
  } catch (error) {
    if (!(error instanceof UnreadableRecordError)) throw error;
    return summary === undefined ? error.record : { summary, changes: undefined };
  }
}

/** @throws UnreadableRecordError or BackendError */
export async function readPart<Part extends RecordPart>(
  store: HistoryStore,
  key: string,
  part: Part,
): Promise<RecordContent[Part]> {
  // A system error affects a single file, whereas a failed server would also fail for every other record.
  const text = await store.read(key, part).catch((error: unknown) => {
    if (error instanceof BackendError) throw error;
    return undefined;
  });
  const content = parsePart(part, text ?? "");
  if (content !== undefined) return content;
  throw new UnreadableRecordError({ key, cause: isEncrypted(text ?? "") ? "encrypted" : "damaged" });
}

interface ChangeMatcher extends ChangeFilter {
  matchesIndex(index: RunIndex): boolean;
  select(groups: readonly ChangeGroup[]): readonly ChangeGroup[];
}

async function hasMatchingChange(store: HistoryStore, key: string, matcher: ChangeMatcher): Promise<boolean> {
  const { hosts, steps } = matcher;
  if (hosts.length + steps.length === 0) return true;
  if (!matcher.matchesIndex(await readPart(store, key, "index"))) return false;
  // The index does not show whether the step changed on that host or only on others.
  return (
    hosts.length === 0 ||
    steps.length === 0 ||
    matcher.select(await readPart(store, key, "changes")).some(mayHaveStarted)
  );
}

function createChangeMatcher({ hosts, steps }: ChangeFilter): ChangeMatcher {
  const stepMatchers = steps.map(createStepMatcher);
  const matchesHost = cacheResults((host) => isHostSelected(hosts, host));
  // The address of a plain resource is not a step path, so it must be given in full.
  const matchesStep = cacheResults(
    (step) => steps.includes(step) || stepMatchers.some((matches) => matches(parseStepPath(step), false)),
  );
  return {
    hosts,
    steps,
    matchesIndex: (index) =>
      (steps.length === 0 || index.steps.some(matchesStep)) &&
      (hosts.length === 0 || index.hosts.some(matchesHost)),
    select: (groups) =>
      groups
        .filter(({ step }) => steps.length === 0 || matchesStep(step))
        .map((group) => ({
          ...group,
          hosts: group.hosts.filter(matchesHost),
          ...(group.durations && {
            durations: group.durations.filter(
              (_, i) => i >= group.hosts.length || matchesHost(group.hosts[i]!),
            ),
          }),
          ...(group.copies && {
            copies: group.copies.filter(({ host }) => host === undefined || matchesHost(host)),
          }),
        }))
        .filter((group) => hosts.length === 0 || group.hosts.length > 0),
  };
}

/** Caches a predicate, because most records name the same hosts and steps. */
function cacheResults(matches: (name: string) => boolean): (name: string) => boolean {
  const results = new Map<string, boolean>();
  return (name) => results.getOrInsertComputed(name, () => matches(name));
}

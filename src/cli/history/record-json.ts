/** @module Renders recorded runs as JSON. `docs/reference/formats.md#history-records` describes the fields. */
import type { RunRecord, RunSummary } from "../../engine/history/index.ts";
import { describeReasons } from "./record-text.ts";

const formatVersion = "1.0";

/** Renders a list of runs. `hasMore` is true if older runs match too. */
export const runListJson = (runs: readonly RunSummary[], hasMore: boolean): string =>
  JSON.stringify({ format_version: formatVersion, runs, has_more: hasMore });

export const runJson = (record: RunRecord): string =>
  JSON.stringify({ format_version: formatVersion, ...expandRecord(record) });

export const changeListJson = (records: readonly RunRecord[]): string =>
  JSON.stringify({ format_version: formatVersion, runs: records.map(expandRecord) });

/** Returns a run with one entry for each change on each host. `changes` is null if they cannot be read. */
function expandRecord({ summary, changes }: RunRecord): object {
  const entries = changes?.flatMap((group) => {
    const {
      step,
      hosts,
      type,
      paths,
      details,
      action,
      reasons = [],
      result,
      error,
      freeze,
      movedFrom,
    } = group;
    const copies = Map.groupBy(group.copies ?? [], ({ host }) => host ?? null);
    const reason = describeReasons(group);
    const explanation = {
      reason,
      reasons: reasons.map(({ kind, settings, dependencies }) => ({ kind, settings, dependencies })),
      moved_from: movedFrom,
    };
    return (hosts.length === 0 ? [null] : hosts).map((host, i) => ({
      host,
      step,
      type,
      paths,
      details,
      copies: copies.get(host)?.map(({ id, path, directory }) => ({ id, path, directory })),
      action,
      ...explanation,
      result,
      duration_ms: group.durations?.[i] ?? undefined,
      error,
      freeze,
    }));
  });
  return { ...summary, changes: entries ?? null };
}

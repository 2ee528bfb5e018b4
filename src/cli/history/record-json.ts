/** @module Renders recorded runs as JSON. `docs/reference/formats.md#history-records` describes the fields. */
import type { ChangeGroup, RunRecord, RunSummary } from "../../engine/history/index.ts";
import { describeReasons } from "./record-text.ts";

const formatVersion = "1.0";

/** Renders a list of runs. `hasMore` is true if older runs match too. */
export const runListJson = (runs: readonly RunSummary[], hasMore: boolean): string =>
  JSON.stringify({ format_version: formatVersion, runs, has_more: hasMore });

/** Yields the line of JSON for one run in pieces. */
export function* runJson({ summary, changes }: RunRecord): Generator<string> {
  yield* formatRun({ format_version: formatVersion, ...summary }, changes);
  yield "\n";
}

/** Yields the line of JSON for many runs in pieces. */
export async function* changeListJson(records: AsyncIterable<RunRecord>): AsyncGenerator<string> {
  yield `{"format_version":"${formatVersion}","runs":[`;
  let separator = "";
  for await (const { summary, changes } of records) {
    yield separator;
    yield* formatRun(summary, changes);
    separator = ",";
  }
  yield "]}\n";
}

/** Yields an object with the fields and `changes`, which is null if the changes cannot be read. */
function* formatRun(fields: object, changes: RunRecord["changes"]): Generator<string> {
  yield `{${formatMembers(fields)},"changes":`;
  if (changes === undefined) {
    yield "null}";
    return;
  }
  yield "[";
  for (const [index, group] of changes.entries()) yield `${index === 0 ? "" : ","}${formatGroup(group)}`;
  yield "]}";
}

/** Returns one entry for each host of a group. The fields that the hosts share are encoded only once. */
function formatGroup(group: ChangeGroup): string {
  const { step, hosts, type, paths, details, action, reasons = [], result, error, freeze } = group;
  const subject = formatMembers({ step, type, paths, details });
  const outcome = formatMembers({
    action,
    reason: describeReasons(group),
    reasons: reasons.map(({ kind, settings, dependencies }) => ({ kind, settings, dependencies })),
    moved_from: group.movedFrom,
    result,
  });
  const problems = formatMembers({ error, freeze });
  const copiesByHost = Map.groupBy(group.copies ?? [], ({ host }) => host ?? null);
  const entries = (hosts.length === 0 ? [null] : hosts).map((host, index) => {
    const copies = copiesByHost.get(host)?.map(({ id, path, directory }) => ({ id, path, directory }));
    const duration = group.durations?.[index];
    const members = [
      `"host":${JSON.stringify(host)}`,
      subject,
      copies && formatMembers({ copies }),
      outcome,
      typeof duration === "number" && `"duration_ms":${duration}`,
      problems,
    ];
    return `{${members.filter(Boolean).join(",")}}`;
  });
  return entries.join(",");
}

/** Encodes an object without its braces. */
const formatMembers = (fields: object): string => JSON.stringify(fields).slice(1, -1);

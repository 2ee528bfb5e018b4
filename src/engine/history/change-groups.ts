/** @module Groups the changes of a run for its record. */
import type { ChangeGroup, RecordedChange } from "./run-record.ts";

type RecordedCopy = NonNullable<ChangeGroup["copies"]>[number];

type MergedGroup = ChangeGroup & {
  readonly hosts: string[];
  copies?: RecordedCopy[];
  durations?: (number | null)[];
};

/** Checks whether a change may have started. Only such changes are counted and searched in a list of runs. */
export const mayHaveStarted = ({ result }: Pick<RecordedChange, "result">): boolean => result !== "skipped";

/** Groups the changes that differ only in their host, in the order of their first occurrence. */
export const groupChanges = (changes: Iterable<RecordedChange>): readonly ChangeGroup[] =>
  mergeChangeGroups(toSingleGroups(changes));

/** Is a generator, so that the changes of a large run are never in memory together. */
function* toSingleGroups(changes: Iterable<RecordedChange>): Iterable<ChangeGroup> {
  for (const { host, duration, ...change } of changes)
    yield {
      ...change,
      hosts: host === undefined ? [] : [host],
      ...(duration !== undefined && { durations: [duration] }),
    };
}

/** Merges the groups that differ only in their hosts, copies and durations, in the order of their first occurrence. */
export function mergeChangeGroups(parts: Iterable<ChangeGroup>): readonly ChangeGroup[] {
  const groups = new Map<string, MergedGroup>();
  for (const { hosts, copies = [], durations, ...change } of parts) {
    const key = JSON.stringify(change);
    const group = groups.getOrInsertComputed(key, () => ({ ...change, hosts: [] }));
    if (durations !== undefined) {
      group.durations ??= [];
      while (group.durations.length < group.hosts.length) group.durations.push(null);
      for (const duration of durations) group.durations.push(duration);
    }
    for (const host of hosts) group.hosts.push(host);
    for (const copy of copies) {
      group.copies ??= [];
      group.copies.push(copy);
    }
  }
  return [...groups.values()];
}

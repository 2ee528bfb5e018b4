/** @module Groups the changes of a run for its record. */
import type { ChangeGroup, RecordedChange } from "./run-record.ts";

type RecordedCopy = NonNullable<ChangeGroup["copies"]>[number];

/** Checks whether a change may have started. Only such changes are counted and searched in a list of runs. */
export const mayHaveStarted = ({ result }: Pick<RecordedChange, "result">): boolean => result !== "skipped";

/** Groups the changes that differ only in their host, in the order of their first occurrence. */
export const groupChanges = (changes: Iterable<RecordedChange>): readonly ChangeGroup[] =>
  mergeChangeGroups(toSingleGroups(changes));

/** Is a generator, so that the changes of a large run are never in memory together. */
function* toSingleGroups(changes: Iterable<RecordedChange>): Iterable<ChangeGroup> {
  for (const { host, ...change } of changes) yield { ...change, hosts: host === undefined ? [] : [host] };
}

/** Merges the groups that differ only in their hosts and copies, in the order of their first occurrence. */
export function mergeChangeGroups(parts: Iterable<ChangeGroup>): readonly ChangeGroup[] {
  const groups = new Map<string, ChangeGroup & { readonly hosts: string[]; copies?: RecordedCopy[] }>();
  for (const { hosts, copies = [], ...change } of parts) {
    const key = JSON.stringify(change);
    const group = groups.getOrInsertComputed(key, () => ({ ...change, hosts: [] }));
    for (const host of hosts) group.hosts.push(host);
    for (const copy of copies) {
      group.copies ??= [];
      group.copies.push(copy);
    }
  }
  return [...groups.values()];
}

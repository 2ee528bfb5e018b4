/** @module Searches for conflicts once for all hosts that have the same planned instances. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { kinds } from "../../resources/index.ts";
import { isCachingEnabled } from "../../values/caching/caching-switch.ts";
import { RecentResults } from "../../values/caching/recent-results.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { isNull } from "../../values/value.ts";
import { createsObject, type DeclaredInstance, mayChangeHost } from "../claims/model-step.ts";
import { cachesResults, haveSameSettings } from "./same-settings.ts";

type HostSearch = (instances: readonly DeclaredInstance[]) => readonly Diagnostic[];

/** Wraps the search among the instances of one host, so that it is skipped if an equivalent host had no conflict. */
export function cacheConflictSearch(search: HostSearch): HostSearch {
  if (!isCachingEnabled()) return search;
  const searches = new RecentResults<readonly DeclaredInstance[], boolean>(areEquivalent);
  return (here) => {
    const hasConflicts = searches.get(String(here.length), here, () => search(here).length > 0);
    return hasConflicts ? search(here) : [];
  };
}

const areEquivalent = (first: readonly DeclaredInstance[], second: readonly DeclaredInstance[]): boolean =>
  first.length === second.length &&
  first.every((one, i) => fieldChecks.every((check) => check(one, second[i]!)));

type FieldCheck = (a: DeclaredInstance, b: DeclaredInstance) => boolean;

/** The type requires a comparison for every field that the search for conflicts can read. */
const checksByField: Record<keyof DeclaredInstance, FieldCheck> = {
  type: (a, b) => a.type === b.type && (!kinds.has(a.type) || cachesResults(kinds.get(a.type)!)),
  resource: (a, b) => a.resource === b.resource,
  predecessors: (a, b) => isSameData(a.predecessors, b.predecessors),
  after: (a, b) => haveSameSettings(a.after, b.after),
  before(a, b) {
    const [one, other] = [a, b].map(({ before, after }) =>
      before === after || !before || isNull(before) ? undefined : before,
    );
    return one && other ? haveSameSettings(one, other) : one === other;
  },
  decision: (a, b) => mayChangeHost(a) === mayChangeHost(b) && createsObject(a) === createsObject(b),
  realNames: (a, b) => isSameData(a.realNames, b.realNames),
  wanted: (a, b) => isSameData(a.wanted, b.wanted),
  currentFiles: (a, b) => isSameData(a.currentFiles, b.currentFiles),
  deliveredFiles: (a, b) => isSameData(a.deliveredFiles, b.deliveredFiles),
  addSecrets: (a, b) => a.addSecrets === b.addSecrets,
  // These fields affect only the text of an error.
  marks: () => true,
  subject: () => true,
  range: () => true,
};

const fieldChecks = Object.values(checksByField);

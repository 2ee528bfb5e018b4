/** @module Searches for conflicts once for all hosts that have the same planned instances. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { isCachingEnabled } from "../../values/caching/caching-switch.ts";
import { RecentResults } from "../../values/caching/recent-results.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { groupBy } from "../../values/group-by.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import type { PlannedInstance } from "../objects/planned-instance.ts";
import { cachesResults, haveSameSettings } from "./same-settings.ts";

/**
 * Returns the instances on the hosts that have a conflict, in their original order. Instances can only conflict if they
 * have the same host key. With a single host, all instances are returned without a search.
 *
 * @param findConflicts returns the conflicts among the instances of one host
 */
export function omitConflictFreeHosts(
  instances: readonly PlannedInstance[],
  findConflicts: (instances: readonly PlannedInstance[]) => readonly Diagnostic[],
): readonly PlannedInstance[] {
  const hosts = groupBy(instances, ({ planned }) => getHostIdentity(getSshBlock(planned)));
  if (hosts.size < 2 || !isCachingEnabled()) return instances;
  const searches = new RecentResults<readonly PlannedInstance[], boolean>(areEquivalent);
  const kept = new Set(
    [...hosts].flatMap(([host, here]) =>
      host === undefined || searches.get(String(here.length), here, () => findConflicts(here).length > 0)
        ? here
        : [],
    ),
  );
  return instances.filter((instance) => kept.has(instance));
}

const areEquivalent = (first: readonly PlannedInstance[], second: readonly PlannedInstance[]): boolean =>
  first.length === second.length &&
  first.every((one, i) => fieldChecks.every((check) => check(one, second[i]!)));

type FieldCheck = (a: PlannedInstance, b: PlannedInstance) => boolean;

/** The type requires a comparison for every field that the search for conflicts can read. */
const checksByField: Record<keyof PlannedInstance, FieldCheck> = {
  type: (a, b) => {
    const kind = kinds.get(a.type.name);
    return a.type === b.type && (kind === undefined || cachesResults(kind));
  },
  loaded: (a, b) => a.loaded === b.loaded,
  planned: (a, b) => haveSameSettings(a.planned, b.planned),
  existing: (a, b) =>
    (a.existing?.object === a.planned && b.existing?.object === b.planned) ||
    (a.existing && b.existing
      ? haveSameSettings(a.existing.object, b.existing.object)
      : a.existing === b.existing),
  decision: ({ decision: a }, { decision: b }) =>
    a?.action === b?.action && a?.found === b?.found && isUpToDate(a) === isUpToDate(b),
  realNames: (a, b) => isSameData(a.realNames, b.realNames),
  wanted: (a, b) => isSameData(a.wanted, b.wanted),
  currentFiles: (a, b) => isSameData(a.currentFiles, b.currentFiles),
  deliveredFiles: (a, b) => isSameData(a.deliveredFiles, b.deliveredFiles),
  addSecrets: (a, b) => a.addSecrets === b.addSecrets,
  // These fields affect only the text of an error.
  marks: () => true,
  subject: () => true,
};

const fieldChecks = Object.values(checksByField);

/** @module Finds the directories that a plan cannot remove, because they contain something that it does not delete. */
import type { Decision } from "../../revision/plan-decision.ts";
import { groupBy } from "../../values/group-by.ts";
import { knownSetting, type PathRequirement } from "../objects/path-conflicts.ts";
import { type Footprint, mayContain } from "./footprint.ts";

/** A change that deletes its old object, and the footprint of that object. */
interface Removal<C> {
  readonly change: C;
  readonly footprint: Footprint;
}

type DecidedChange = { readonly decision: Decision };

/**
 * Returns the changes whose directory will still have an entry when it is removed.
 *
 * @param removals all removals of the plan
 * @param listApplied returns the objects that may be created or updated before a removal
 */
export function findBlockedRemovals<C extends DecidedChange>(
  removals: readonly Removal<C>[],
  listApplied: (removal: Removal<C>) => readonly Footprint[],
): ReadonlySet<C> {
  const byHost = groupBy(removals, ({ footprint }) => footprint.host);
  const mayVanish = (path: string, host: string | undefined): boolean =>
    [host, undefined].some((one) => byHost.get(one)?.some((removal) => mayDelete(removal, path)));
  const blocked = removals.filter((removal) =>
    removal.change.decision.removalObstacles?.some(
      (path) =>
        !mayVanish(path, removal.footprint.host) &&
        !listApplied(removal).some((one) => mayDeleteOnApply(one, path)),
    ),
  );
  return new Set(blocked.map(({ change }) => change));
}

function mayDelete({ change, footprint: { reach, paths } }: Removal<DecidedChange>, path: string): boolean {
  const mayDeleteContents = change.decision.removalObstacles === undefined;
  // A removal also deletes the parents that were created for its object.
  return (
    reach !== "paths" ||
    paths.some((own) => mayContain(path, own) || (mayDeleteContents && mayContain(own, path)))
  );
}

/** Checks whether creating or updating an object can delete a path. */
const mayDeleteOnApply = ({ reach, paths, claims }: Footprint, path: string): boolean =>
  reach !== "paths" || (claims.some(mayDeleteEntries) && paths.some((own) => mayContain(own, path)));

function mayDeleteEntries({ fileType, fills, instance }: PathRequirement): boolean {
  if (fileType !== "directory") return fileType === "absent";
  const purge = knownSetting(instance.planned, "purge");
  return fills === true || (purge !== null && purge !== false);
}

/** Returns the decision of a change whose old directory stays on the host. */
export const withBlockedRemoval = (decision: Decision): Decision => ({
  ...decision,
  removesNothing: true,
  keeps: "not_empty",
});

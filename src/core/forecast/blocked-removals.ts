/** @module Finds the directories that a plan cannot remove, because they contain something that it does not delete. */
import type { Decision } from "../../revision/plan-decision.ts";
import { groupBy } from "../../values/group-by.ts";
import { type Footprint, mayContain } from "./footprint.ts";

/** A change that deletes its old object, and the footprint of that object. */
interface Removal<C> {
  readonly change: C;
  readonly footprint: Footprint;
}

type DecidedChange = { readonly decision: Decision };

/**
 * Returns the changes whose directory will still have an entry after all other removals.
 *
 * @param removals all removals of the plan
 */
export function findBlockedRemovals<C extends DecidedChange>(
  removals: readonly Removal<C>[],
): ReadonlySet<C> {
  const byHost = groupBy(removals, ({ footprint }) => footprint.host);
  const mayVanish = (path: string, host: string | undefined): boolean =>
    [host, undefined].some((one) => byHost.get(one)?.some((removal) => mayDelete(removal, path)));
  const blocked = removals.filter(({ change, footprint }) =>
    change.decision.removalObstacles?.some((path) => !mayVanish(path, footprint.host)),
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

/** Returns the decision of a change whose old directory stays on the host. */
export const withBlockedRemoval = (decision: Decision): Decision => ({
  ...decision,
  removesNothing: true,
  keeps: "not_empty",
});

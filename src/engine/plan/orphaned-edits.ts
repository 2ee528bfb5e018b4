/**
 * @module Finds the edits that outlive the step that delivered their file. Removing that step deletes the file, so such
 * an edit is replaced. It then creates the file again, and records that it did.
 */
import { getPathTraits, getStepPath, isKeptOnRemoval, listEditedDeliveries } from "../../core/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getNameBelow } from "../../values/host-path.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";
import { collectRemovedBlocks, matchesRemovedBlock } from "./stored/removed-blocks.ts";

/** Detects orphaned edits while the resources of a configuration are planned. */
export interface OrphanedEditFinder {
  /** Returns the addresses of the resources that must be planned before {@link isOrphaned} is called for a resource. */
  listPrerequisites(resource: LoadedResource): readonly string[];
  /** Checks whether a stored edit belongs to a file that an earlier step has delivered and now deletes. */
  isOrphaned(resource: LoadedResource, edit: RefreshedInstance): boolean;
}

/** Indexes the edited files of the stored delivering steps. */
export function createOrphanedEditFinder({
  refreshed,
  planned,
  loaded,
  selection,
}: PlannerWorkingState): OrphanedEditFinder {
  const deliveries = [...refreshed.values()]
    .flatMap((instances) => [...instances.values()])
    .filter(({ resource, subject }) => selection.includes(resource, subject))
    .flatMap((stored) =>
      listEditedDeliveries(stored.type.schema, stored.object, stored.private).map((path) => ({
        stored,
        path,
      })),
    );
  const byFile = Map.groupBy(deliveries, ({ stored, path }) => getFileKey(stored, path));
  const findDeliveries = (edit: RefreshedInstance) => {
    if (byFile.size === 0) return [];
    const path = getPathTraits(edit.type.schema).amends === "content" ? getStepPath(edit.object) : undefined;
    return path === undefined ? [] : (byFile.get(getFileKey(edit, path)) ?? []);
  };
  const listEarlierDeliverers = memoize(({ allPredecessors }: LoadedResource) =>
    allPredecessors.filter((one) => getPathTraits(loaded.resources.get(one)!.type.schema).delivers),
  );
  const groupByHost = memoize((instances: readonly PlannedInstance[]) =>
    Map.groupBy(instances, ({ subject }) => subject.host),
  );
  const forgetting = collectRemovedBlocks(loaded.configuration).filter(({ destroy }) => !destroy);
  const keepsFiles = (stored: RefreshedInstance) =>
    isKeptOnRemoval(stored.type.name, stored.object, stored.private) ||
    forgetting.some((block) => matchesRemovedBlock(block, stored));
  return {
    listPrerequisites(resource) {
      const stored = byFile.size === 0 ? [] : (refreshed.get(resource.resource.address)?.values() ?? []);
      return [...stored].some((one) => findDeliveries(one).length > 0) ? listEarlierDeliverers(resource) : [];
    },
    isOrphaned(resource, edit) {
      const found = findDeliveries(edit);
      if (found.length === 0 || wasSkipped(getFields(edit.object))) return false;
      const earlier = listEarlierDeliverers(resource);
      const isPlannedLater = (address: string) => loaded.resources.has(address) && !earlier.includes(address);
      if (found.some(({ stored }) => isPlannedLater(stored.resource))) return false;
      const delivers = (one: PlannedInstance) =>
        (one.decision.action !== "none" || found.some(({ stored }) => stored === one.existing)) &&
        mayDeliver(one.planned, found[0]!.path);
      const hasEnded = earlier.every((address) => {
        // A resource is missing if its plan has failed.
        const instances = planned.get(address);
        return instances !== undefined && !groupByHost(instances).get(edit.subject.host)?.some(delivers);
      });
      return hasEnded && !found.every(({ stored }) => keepsFiles(stored));
    },
  };
}

const getFileKey = ({ subject }: RefreshedInstance, path: string): string =>
  JSON.stringify([subject.circuit, subject.host, path]);

function mayDeliver(deliverer: Value, path: string): boolean {
  const root = getStepPath(deliverer);
  return !wasSkipped(getFields(deliverer)) && (root === undefined || getNameBelow(root, path) !== undefined);
}

/**
 * @module Finds the upstream changes that caused a planned change, such as the updated file that triggers a handler
 * (rule X4). Only instances that the configuration references are considered.
 */

import {
  type InstanceReferences,
  isChanging,
  mayCause,
  withCauses,
} from "../../../revision/changes-caused-by-dependencies.ts";
import type { PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";

/** The configured resources, keyed by address and sorted so that dependencies come first. */
export interface ResourcesInDependencyOrder {
  readonly resources: ReadonlyMap<
    string,
    {
      /**
       * The addresses of the resources that this resource refers to, either directly or through named values such as
       * locals.
       */
      readonly references: readonly string[];
    }
  >;
}

/**
 * Annotates each planned change with the upstream changes that caused it, such as the updated file that triggers a
 * handler.
 */
export function withDependencies(
  changes: readonly PlannedChange[],
  { resources }: ResourcesInDependencyOrder,
): readonly PlannedChange[] {
  const all = indexChanges(changes);
  const changing = indexChanges(changes.filter(isChanging));
  return changes.map((change) => {
    const findReferences = (index: ChangesByResource) => () =>
      (resources.get(getResourceAddress(change))?.references ?? []).flatMap((resource) =>
        findReferencedInstances(change, index.get(resource)).filter((cause) =>
          mayCause(cause, { role: change.role, planned: change.after }),
        ),
      );
    const referred: InstanceReferences = { all: findReferences(all), changing: findReferences(changing) };
    const decision = withCauses(change.decision, change.role === "handler", referred, change.before);
    return decision === change.decision ? change : { ...change, decision };
  });
}

interface ResourceChanges {
  readonly all: PlannedChange[];
  readonly byLocation: Map<string, PlannedChange[]>;
  /**
   * The names of the `circuit` blocks that these instances belong to. An instance that is no longer in the
   * configuration may contribute `undefined`.
   */
  readonly circuits: Set<string | undefined>;
}

/** The planned changes, grouped by resource address. */
type ChangesByResource = ReadonlyMap<string, ResourceChanges>;

function indexChanges(changes: readonly PlannedChange[]): ChangesByResource {
  const index = new Map<string, ResourceChanges>();
  for (const change of changes) {
    const resource = getResourceAddress(change);
    const instances: ResourceChanges = index.getOrInsertComputed(resource, () => ({
      all: [],
      byLocation: new Map(),
      circuits: new Set(),
    }));
    instances.all.push(change);
    instances.circuits.add(change.circuit);
    const location = locationKey(change);
    instances.byLocation.getOrInsert(location, []).push(change);
  }
  return index;
}

const locationKey = ({ circuit, host }: PlannedChange): string => JSON.stringify([circuit, host]);

/**
 * Returns the instances of a dependency that are relevant to a change. If both are steps in the same `circuit` block,
 * only the instances on the same host are returned.
 */
function findReferencedInstances(
  change: PlannedChange,
  instances: ResourceChanges | undefined,
): readonly PlannedChange[] {
  if (instances === undefined) return [];
  const { all, byLocation, circuits } = instances;
  if (change.circuit === undefined || change.isShared || !circuits.has(change.circuit)) return all;
  if (circuits.size === 1) return byLocation.get(locationKey(change)) ?? [];
  return all.filter(({ circuit, host }) => circuit !== change.circuit || host === change.host);
}

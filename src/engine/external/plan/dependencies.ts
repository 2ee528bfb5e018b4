/**
 * @module Says which changes of other instances are behind one that comes from others (X4): those that its
 * configuration refers to.
 */

import { isChanging, type Referred, withCauses } from "../../../revision/causes.ts";
import type { PlannedChange } from "../../plan.ts";
import { resourceOf } from "./subjects.ts";

/** Configured resources by address, dependencies first. */
export interface ConfiguredOrder {
  readonly resources: ReadonlyMap<
    string,
    {
      /** Addresses of the resources that it refers to, directly or through values that have a name. */
      readonly references: readonly string[];
    }
  >;
}

export function withDependencies(
  changes: readonly PlannedChange[],
  { resources }: ConfiguredOrder,
): readonly PlannedChange[] {
  const all = indexOf(changes);
  const changing = indexOf(changes.filter(isChanging));
  return changes.map((change) => {
    const among = (index: Index) => () =>
      (resources.get(resourceOf(change))?.references ?? []).flatMap((resource) =>
        referredTo(change, index.get(resource)),
      );
    const referred: Referred = { all: among(all), changing: among(changing) };
    const decision = withCauses(change.decision, change.role === "handler", referred);
    return decision === change.decision ? change : { ...change, decision };
  });
}

interface Instances {
  readonly all: PlannedChange[];
  readonly byLocation: Map<string, PlannedChange[]>;
  /** Circuits that have some of them: the resource's, and none for what is not configured any more. */
  readonly circuits: Set<string | undefined>;
}

/** By the address of the resource. */
type Index = ReadonlyMap<string, Instances>;

function indexOf(changes: readonly PlannedChange[]): Index {
  const index = new Map<string, Instances>();
  for (const change of changes) {
    const resource = resourceOf(change);
    const instances: Instances = index.get(resource) ?? {
      all: [],
      byLocation: new Map(),
      circuits: new Set(),
    };
    index.set(resource, instances);
    instances.all.push(change);
    instances.circuits.add(change.circuit);
    const location = locationOf(change);
    const others = instances.byLocation.get(location);
    if (others === undefined) instances.byLocation.set(location, [change]);
    else others.push(change);
  }
  return index;
}

const locationOf = ({ circuit, host }: PlannedChange): string => JSON.stringify([circuit, host]);

/** A circuit's instance that looks at another step means that step on its own host. */
function referredTo(change: PlannedChange, instances: Instances | undefined): readonly PlannedChange[] {
  if (instances === undefined) return [];
  const { all, byLocation, circuits } = instances;
  if (change.circuit === undefined || !circuits.has(change.circuit)) return all;
  if (circuits.size === 1) return byLocation.get(locationOf(change)) ?? [];
  return all.filter(({ circuit, host }) => circuit !== change.circuit || host === change.host);
}

/**
 * @module Works out which changed dependencies cause a resource to change, so that the plan can show the reason (rule
 * X4).
 */

import { isChanging, mayCause, withCauses } from "../../revision/changes-caused-by-dependencies.ts";
import type { DependencyChange } from "../../revision/plan-decision.ts";
import type { InstanceKey } from "../../values/address.ts";
import { once } from "../../values/memoize.ts";
import { compareText } from "../../values/set-order.ts";
import type { PlannedInstance } from "./planned-instance.ts";

/**
 * Returns an instance's dependencies that the plan updates or replaces, sorted by address. References through locals,
 * variables and outputs are included.
 */
export function changingDependencies(
  instance: Pick<PlannedInstance, "accesses" | "subject">,
  listPlanned: (resource: string) => readonly PlannedInstance[],
): readonly DependencyChange[] {
  if (instance.accesses.length === 0) return [];
  const among = new Map<string, Map<InstanceKey, PlannedInstance>>();
  for (const { resource } of instance.accesses) {
    among.getOrInsertComputed(resource, () => indexChangingInstances(listPlanned(resource)));
  }
  return findReferencedInstances(instance, among)
    .map(({ subject, decision }) => ({
      address: subject.address,
      action: decision.action === "replace" ? ("replace" as const) : ("update" as const),
    }))
    .sort((a, b) => compareText(a.address, b.address));
}

const changingLists = new WeakMap<readonly PlannedInstance[], Map<InstanceKey, PlannedInstance>>();

/**
 * Returns the instances of a resource that will be updated or replaced. The result is cached, because many other
 * instances may refer to the same resource.
 */
function indexChangingInstances(instances: readonly PlannedInstance[]): Map<InstanceKey, PlannedInstance> {
  return changingLists.getOrInsertComputed(
    instances,
    () => new Map(instances.filter(isChanging).map((instance) => [instance.key, instance])),
  );
}

/**
 * Annotates each planned change with the addresses of the changing dependencies that caused it.
 *
 * @param others must include every instance that `instances` refer to
 */
export function withReasons(
  instances: readonly PlannedInstance[],
  others = instances,
): readonly PlannedInstance[] {
  const all = once(() => indexByResource(others));
  const changing = once(() => indexByResource(others.filter(isChanging)));
  return instances.map((instance) => {
    const dependent = { role: instance.subject.role, planned: instance.planned };
    const among = (getIndex: () => PlannedInstancesByResource) => () =>
      findReferencedInstances(instance, getIndex())
        .filter(({ subject }) => mayCause(subject, dependent))
        .map(({ subject, decision, planned }) => ({
          address: subject.address,
          decision,
          after: planned,
        }));
    const referred = { all: among(all), changing: among(changing) };
    const decision = withCauses(
      instance.decision,
      instance.subject.role === "handler",
      referred,
      instance.existing?.object,
    );
    return decision === instance.decision ? instance : { ...instance, decision };
  });
}

type PlannedInstancesByResource = ReadonlyMap<string, ReadonlyMap<InstanceKey, PlannedInstance>>;

/** Indexes instances by resource address and then by instance key. */
export function indexByResource(instances: readonly PlannedInstance[]): PlannedInstancesByResource {
  const found = new Map<string, Map<InstanceKey, PlannedInstance>>();
  for (const instance of instances) {
    const resource = found.getOrInsertComputed(instance.resource, () => new Map());
    resource.set(instance.key, instance);
  }
  return found;
}

/** Returns the instances in `among` that the given instance's configuration refers to. */
export function findReferencedInstances(
  { accesses, subject }: Pick<PlannedInstance, "accesses" | "subject">,
  among: PlannedInstancesByResource,
): readonly PlannedInstance[] {
  const found = new Set<PlannedInstance>();
  for (const { resource, of, key } of accesses) {
    const instances = among.get(resource);
    if (instances === undefined) continue;
    if (of === "one") {
      const one = instances.get(key);
      if (one !== undefined) found.add(one);
      continue;
    }
    for (const other of instances.values()) {
      // When a step refers to another step in the same `circuit` block, it depends only on the instances on its own
      // host. A shared handler depends on all hosts.
      const elsewhere = other.subject.circuit === subject.circuit && other.subject.host !== subject.host;
      if (!elsewhere || subject.isShared) found.add(other);
    }
  }
  return [...found];
}

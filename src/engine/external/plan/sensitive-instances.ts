/**
 * @module Tracks which resource instances contain sensitive values, according to the OpenTofu or Terraform plan.
 * Requests to the provider do not include the resource address, so instances are matched by their attribute values.
 */

import { isEntries } from "../../../values/compact-entries.ts";
import { getPath, isElements, isWhollyKnown } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isNull, isUnknown, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";

/** A set of resource instances that contain sensitive values, identified by their attribute values. */
export interface SensitiveInstanceSet {
  /**
   * Records that an object contains sensitive values.
   *
   * @param prior the existing object, or null for a creation
   * @param planned the planned object, which may contain unknown values, or null for a deletion
   */
  add(type: string, prior: Value, planned: Value): void;
  /**
   * Checks whether a change affects a resource instance that contains sensitive values. An existing instance is looked
   * up by its `prior` attributes, and a new instance by its `planned` attributes.
   */
  has(type: string, prior: Value, planned: Value): boolean;
}

/**
 * Creates an empty set for tracking resource instances that contain sensitive values. Callers must unmark values before
 * passing them in. Instances are matched by value, so false positives are possible, but they only cause extra output to
 * be hidden.
 */
export function createSecretObjects(): SensitiveInstanceSet {
  const existing = new Set<string>();
  /** The objects to be created, grouped by type and host. Each group is small enough for a linear search. */
  const plannedCreations = new Map<string, Value[]>();
  return {
    add(type, prior, planned) {
      if (!isNull(prior)) {
        existing.add(`${type} ${valueKey(prior)}`);
        return;
      }
      const slot = groupKey(type, planned);
      const others = plannedCreations.get(slot);
      if (others === undefined) plannedCreations.set(slot, [planned]);
      else others.push(planned);
    },
    has(type, prior, planned) {
      if (!isNull(prior)) return existing.has(`${type} ${valueKey(prior)}`);
      // Also search the resources whose SSH connection settings were still unknown at plan time.
      const candidates = [
        plannedCreations.get(groupKey(type, planned)),
        plannedCreations.get(unknownHostKey(type)),
      ];
      return candidates.some((objects) => objects?.some((object) => canBecome(object, planned)));
    },
  };
}

/** Returns the key that groups the objects of one type on one host. */
export function groupKey(type: string, planned: Value): string {
  const login = getPath(planned, at("ssh"));
  return login !== undefined && isWhollyKnown(login) ? `${type} ${valueKey(login)}` : unknownHostKey(type);
}

/** Returns the key that groups the objects of one type whose host is not known yet. */
export const unknownHostKey = (type: string): string => `${type} anywhere`;

/** Checks whether a value matches a planned value, treating the unknown parts of the planned value as wildcards. */
export function canBecome(planned: Value, actual: Value): boolean {
  if (isUnknown(planned)) return true;
  const [a, b] = [planned.data, actual.data];
  if (isElements(a) && isElements(b))
    return a.length === b.length && a.every((element, slot) => canBecome(element, b[slot]!));
  if (isEntries(a) && isEntries(b))
    return (
      a.size === b.size && [...a].every(([name, value]) => b.has(name) && canBecome(value, b.get(name)!))
    );
  return valueKey(planned) === valueKey(actual);
}

/**
 * @module Tracks which objects contain sensitive values. Only the engine's plan has this information. Provider calls do
 * not identify their instance, so objects are matched by value.
 */

import { getPath, isElements, isEntries, isWhollyKnown } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isNull, isUnknown, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-key.ts";

/** A set of objects that contain sensitive values. */
export interface SecretObjects {
  /**
   * Records that an object contains sensitive values.
   *
   * @param prior the existing object, or null for a creation
   * @param planned the planned object, which may contain unknown values, or null for a deletion
   */
  add(type: string, prior: Value, planned: Value): void;
  /**
   * Checks whether a change affects an object that was registered with `add`. An existing object is matched by `prior`,
   * and a new object by `planned`.
   */
  has(type: string, prior: Value, planned: Value): boolean;
}

/**
 * Creates an empty set for tracking resource objects that contain sensitive values. Pass values without sensitivity
 * marks. Matching is by value, so false positives are possible. They are harmless and only hide more output.
 */
export function createSecretObjects(): SecretObjects {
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
      // The host's login may have been unknown when the object was planned.
      const candidates = [
        plannedCreations.get(groupKey(type, planned)),
        plannedCreations.get(unknownHostKey(type)),
      ];
      return candidates.some((objects) => objects?.some((object) => canBecome(object, planned)));
    },
  };
}

function groupKey(type: string, planned: Value): string {
  const login = getPath(planned, at("ssh"));
  return login !== undefined && isWhollyKnown(login) ? `${type} ${valueKey(login)}` : unknownHostKey(type);
}

const unknownHostKey = (type: string): string => `${type} anywhere`;

/** Checks whether a value matches a planned value, treating the unknown parts of the planned value as wildcards. */
function canBecome(planned: Value, actual: Value): boolean {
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

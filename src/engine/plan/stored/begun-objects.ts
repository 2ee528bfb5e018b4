/**
 * @module Which of the objects that a killed run had begun stand for their instances.
 */
import type { InstanceKey } from "../../../values/address.ts";
import { isNull } from "../../../values/value.ts";
import type { RefreshedInstances } from "./refresh.ts";

/** That of a create always does; that of an update once the stored object is gone from its host. */
export function begunObjects(
  begun: RefreshedInstances,
  refreshed: RefreshedInstances,
  wasUpdating: (resource: string, key: InstanceKey) => boolean,
): RefreshedInstances {
  const counts = (resource: string, key: InstanceKey): boolean => {
    const stored = refreshed.get(resource)?.get(key);
    return !wasUpdating(resource, key) || (stored !== undefined && isNull(stored.object));
  };
  return new Map(
    [...begun].map(([resource, instances]) => [
      resource,
      new Map([...instances].filter(([key]) => counts(resource, key))),
    ]),
  );
}

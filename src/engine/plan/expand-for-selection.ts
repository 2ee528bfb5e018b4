/** @module Determines the instances of a resource in a run that may exclude some hosts or steps. */

import type { LoadedResource } from "../evaluate/load-configuration.ts";
import { expandByHost } from "../evaluate/resources/expand-by-host.ts";
import type { InstanceExpansionResult } from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject, type InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { listFleetInstances } from "./foreign-instances.ts";
import type { PlannerWorkingState } from "./planning-state.ts";

/**
 * The key of an instance that stands for the unknown ones. It is excluded and has never been applied, so no selected step
 * or output can mistake the stored instances for the complete set.
 */
const placeholderKey = "(unknown)";

/**
 * Expands a resource. The keys of a step may be unknown on a host where the run excludes it, because the facts and reads of
 * that host are excluded too. Its stored instances then count as configured, so they stay in the triggers of handlers.
 */
export function expandForSelection(
  planning: PlannerWorkingState,
  { resource, module }: LoadedResource,
): InstanceExpansionResult {
  const { address } = resource;
  const listStored = () =>
    [
      ...(planning.refreshed.get(address)?.values() ?? []),
      ...listFleetInstances(planning, address, false),
    ].map(({ subject }) => subject);
  let stored: ReadonlyMap<string | undefined, readonly InstanceIdentity[]> | undefined;
  return expandByHost(resource, planning.scopes.scope({}, undefined, module), (host) => {
    stored ??= Map.groupBy(listStored(), (subject) => subject.host);
    const assumed = [
      ...(stored.get(host) ?? []),
      getInstanceSubject(resource, address, `${host}/${placeholderKey}`),
    ];
    if (assumed.some((subject) => planning.selection.includes(address, subject))) return undefined;
    return assumed.flatMap(({ ownKey }) => ownKey ?? []);
  });
}

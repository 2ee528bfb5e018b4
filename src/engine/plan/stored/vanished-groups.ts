/** @module Refuses a plan that removes objects while a group in the state has vanished from the inventory. */

import { deletesFromHost, type StoredGroups } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { evaluateGroupMembership } from "../../evaluate/hosts/evaluate-group-membership.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import type { Plan } from "../../plan.ts";
import type { MutableState } from "../../state/state.ts";

/** Passes the inventory to a provider. Call it before the refresh, which records the groups. */
export function supplyInventory(
  groups: StoredGroups | undefined,
  mode: Plan["mode"],
  getLoaded: () => LoadedConfiguration,
): void {
  if (mode === "normal") groups?.useInventory(() => evaluateGroupMembership(getLoaded()));
  else groups?.pause();
}

/**
 * Returns an error for each vanished group if a plan removes objects. The plan may come from any engine.
 *
 * @param stored the state, for the instances that the plan has not selected
 */
export function checkVanishedGroups(
  groups: StoredGroups | undefined,
  { changes }: Plan,
  stored?: { readonly state: MutableState; readonly loaded: LoadedConfiguration },
): readonly Diagnostic[] {
  if (groups === undefined || !changes.some(deletesFromHost)) return [];
  for (const [address, { instances }] of stored?.state.resources ?? []) {
    const resource = stored?.loaded.resources.get(address)?.resource;
    for (const [key, instance] of instances)
      groups.compare(instance.private, undefined, getInstanceSubject(resource, address, key).host);
  }
  return groups.listErrors();
}

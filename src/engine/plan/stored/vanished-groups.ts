/** @module Refuses a plan that removes objects because a group is misspelled in the inventory or in `hosts`. */

import { getLocalValues, readsGroups } from "../../../compiler/index.ts";
import { deletesFromHost, type StoredGroups } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatHostList } from "../../../diagnostics/name-list.ts";
import { evaluateGroupMembership } from "../../evaluate/hosts/evaluate-group-membership.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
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
 * Returns the errors for a plan that removes objects: one for each vanished group, or else one for each circuit whose
 * groups have stopped matching. The plan may come from any engine.
 *
 * @param state the stored instances, including those that the plan has not selected
 */
export function checkVanishedGroups(
  groups: StoredGroups | undefined,
  { changes }: Plan,
  loaded: LoadedConfiguration,
  state?: MutableState,
): readonly Diagnostic[] {
  const removals = changes.filter(deletesFromHost);
  if (groups === undefined || removals.length === 0) return [];
  for (const [address, { instances }] of state?.resources ?? []) {
    const resource = loaded.resources.get(address)?.resource;
    for (const [key, instance] of instances)
      groups.compare(instance.private, undefined, getInstanceSubject(resource, address, key).host);
  }
  const errors = groups.listErrors();
  return errors.length > 0 ? errors : checkUnmatchedGroups(groups, removals, loaded);
}

/** Reports each circuit that selects by groups and loses all hosts, although the groups of these hosts are unchanged. */
function checkUnmatchedGroups(
  groups: StoredGroups,
  removals: readonly PlannedChange[],
  loaded: LoadedConfiguration,
): readonly Diagnostic[] {
  return [...Map.groupBy(removals, ({ circuit }) => circuit)].flatMap(([name = "", own]) => {
    const block = loaded.circuits.get(name);
    if (block === undefined || getInventory(loaded).circuits.get(name)?.size !== 0) return [];
    const { hosts } = block.circuit;
    // A conditional expression is the usual way to switch a circuit off.
    if (hosts === undefined || hosts.kind === "conditional") return [];
    if (!readsGroups(hosts, getLocalValues(block.module.configuration))) return [];
    const lost = [...new Set(own.map(({ host }) => host!))];
    if (!lost.every((host) => groups.isUnchanged(host))) return [];
    return errorDiagnostic(
      "inventory-group-missing",
      `Circuit "${name}" no longer selects any host`,
      `The plan would remove the circuit's objects from ${formatHostList(lost)}, whose groups have not changed since the last apply. Check the group names in "hosts". If you intend the removals, set hosts = {}, or run "conn3x destroy -circuit=${name}".`,
      { range: hosts },
    );
  });
}

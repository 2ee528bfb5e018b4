/**
 * @module Finds the resources that must wait for a host that `-keep-going` has excluded. Unlike a skipped host, a failed
 * host is not optional, so it blocks the resources that its failure during an apply would block (`failure-tracker.ts`).
 */

import { evaluate } from "../../lang/eval/evaluate.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { getHostPlacements } from "../evaluate/hosts/host-zones.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../evaluate/names/early-scopes.ts";
import { getInstanceBindings, listAllInstanceKeys } from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import type { Plan } from "../plan.ts";
import { expandBeforePlanning } from "./configured-instances.ts";
import type { InstanceSelectionContext } from "./exclusions.ts";
import { isFacts, type SelectableResource } from "./selectable-resources.ts";

interface BlockingContext extends Pick<InstanceSelectionContext, "candidates" | "relations" | "inventory"> {
  readonly loaded: LoadedConfiguration;
  readonly mode: Plan["mode"];
}

/** Returns the resources that must not change on any host, given the names of the failed hosts. */
export function findBlockedResources(
  failed: readonly string[],
  { loaded, candidates, relations, inventory, mode }: BlockingContext,
): readonly SelectableResource[] {
  if (failed.length === 0 || mode === "refresh-only") return [];
  const listWaiting = mode === "destroy" ? relations.earlier : relations.later;
  const needsFailedHost = createHostUseCheck(failed, loaded);
  const blocked = new Set(
    candidates.flatMap((candidate) => {
      if (isFacts(candidate)) return [];
      const { circuit = "" } = candidate;
      const hosts = failed.filter((host) => inventory.has(circuit, host));
      const isStopped = hosts.length > 0 && loaded.circuits.get(circuit)?.circuit.onFailure === "stop";
      if (isStopped || needsFailedHost(candidate)) return [candidate];
      return listWaiting(candidate).filter((next) =>
        hosts.some((host) => !inventory.has(next.circuit, host)),
      );
    }),
  );
  for (const candidate of blocked) {
    const { maintenance, procedure } = candidate.configured?.resource.origin ?? {};
    // The earlier steps must not run without the actions that drain their hosts or clean up after them.
    const covered =
      (maintenance ?? procedure) ? candidates.filter((one) => one.circuit === candidate.circuit) : [];
    for (const next of [...listWaiting(candidate), ...covered]) if (!isFacts(next)) blocked.add(next);
  }
  return [...blocked];
}

/** Returns a function that checks whether a resource acts on a failed host for other hosts, by `run_once` or `run_on`. */
function createHostUseCheck(failed: readonly string[], loaded: LoadedConfiguration) {
  const expansions = expandBeforePlanning(loaded);
  const scopes = getEarlyScopes(loaded.evalContext);
  const endpoints = failed.flatMap((host) => getHostPlacements(loaded).hosts.get(host)?.endpoints ?? []);
  return ({ address, configured }: SelectableResource): boolean => {
    const { runOnce = false, runOn, isShared = false } = configured?.resource.origin ?? {};
    const expansion = expansions.get(address);
    if (expansion === undefined || !(runOnce || runOn)) return false;
    return listAllInstanceKeys(expansion).some((key) => {
      const { host = "" } = getInstanceSubject(configured?.resource, address, key, expansion);
      if (failed.includes(host)) return runOnce || isShared;
      if (runOn === undefined) return false;
      const scope = scopes.scope(getInstanceBindings(expansion, key), undefined, configured!.module);
      const { value: target } = evaluate(runOn, scope);
      if (typeof target.data === "string") return failed.includes(target.data);
      const machine = getStringAt(target, at("address"))?.toLowerCase();
      return machine !== undefined && endpoints.some((endpoint) => endpoint.startsWith(`${machine}:`));
    });
  };
}

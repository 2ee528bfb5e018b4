/**
 * @module Keeps the `run_once` steps of a circuit on the host that has them in the state, so that adding a host does not
 * run them again. They share one host, because a step may need the files of an earlier one.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../../diagnostics/suggestions.ts";
import { compareText } from "../../../values/set-order.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import { MutableState, type StateFile } from "../../state/state.ts";
import type { UnfinishedChanges } from "../../state/unfinished-changes.ts";
import { parseHostKey } from "../../step-address.ts";
import { findStoredHostMoves } from "../moves/host-moves.ts";
import { addMoves, applyMovedBlocks, collectMovedBlocks } from "./moved-blocks.ts";

/** The hosts on which the state has a `run_once` step, by resource address. */
export type RunOnceHosts = Readonly<Record<string, readonly string[]>>;

/** Returns the steps that set or inherit `run_once`, in execution order. */
export const listRunOnceSteps = ({ resources }: LoadedConfiguration): readonly LoadedResource[] =>
  [...resources.values()].filter(
    ({ resource: { origin } }) =>
      origin?.runOnce === true && origin.role === "step" && origin.kind !== "facts",
  );

/** Finds the hosts of the `run_once` steps in a state, after its moves and including unfinished creations. */
export function findRunOnceHosts(
  loaded: LoadedConfiguration,
  stored: MutableState | StateFile,
  begun?: UnfinishedChanges,
): RunOnceHosts {
  const steps = listRunOnceSteps(loaded);
  if (steps.length === 0) return {};
  const moved = applyMovedBlocks(
    stored instanceof MutableState ? stored : new MutableState(stored),
    collectMovedBlocks(loaded.configuration),
    new DiagnosticCollector(),
  );
  const { state } = addMoves(moved, findStoredHostMoves(loaded, moved.state));
  return Object.fromEntries(
    steps.map(({ resource: { address } }) => {
      const keys = [state, begun].flatMap((one) => [
        ...(one?.resources.get(address)?.instances.keys() ?? []),
      ]);
      return [address, [...new Set(keys.flatMap((key) => parseHostKey(key)?.host ?? []))]];
    }),
  );
}

/** Returns the block that makes a circuit use its first host, where the steps must precede those of all other hosts. */
export function findOrderingBlock(
  { circuits, resources }: LoadedConfiguration,
  circuit: string,
): "rollout" | "maintenance" | undefined {
  if (circuits.get(circuit)?.circuit.rollout !== undefined) return "rollout";
  const origins = [...resources.values()].map(({ resource }) => resource.origin);
  return origins.some((one) => one?.circuit === circuit && one.maintenance) ? "maintenance" : undefined;
}

/**
 * Returns a configuration whose `run_once` steps stay on their stored hosts. It is `loaded` itself if each of them is the
 * first host anyway. If the steps of a circuit are stored on different hosts, the earliest step decides.
 *
 * @param chosen the host of `-run-once-on`, which takes precedence in the circuits that have it
 */
export function keepRunOnceHosts(
  loaded: LoadedConfiguration,
  stored: RunOnceHosts,
  chosen = "",
): LoadedConfiguration {
  const keptHosts = new Map<string, string>();
  for (const [circuit, steps] of Map.groupBy(
    listRunOnceSteps(loaded),
    ({ resource }) => resource.origin!.circuit,
  )) {
    if (getInventory(loaded).has(circuit, chosen)) {
      keptHosts.set(circuit, chosen);
      continue;
    }
    if (findOrderingBlock(loaded, circuit) !== undefined) continue;
    const names = [...(getInventory(loaded).circuits.get(circuit)?.keys() ?? [])].sort(compareText);
    // A step is stored on all hosts if `run_once` has just been added to it.
    const [host] = steps.reduce((candidates, { resource }) => {
      const own = new Set(stored[resource.address]);
      const remaining = candidates.filter((name) => own.has(name));
      return remaining.length > 0 ? remaining : candidates;
    }, names);
    if (host !== names[0]) keptHosts.set(circuit, host!);
  }
  if (keptHosts.size === 0) return loaded;
  // The cached values of a module may have been computed for the first host.
  const rootValues = [...(loaded.evalContext.precomputed ?? [])].filter(
    ([name]) => !name.startsWith("module."),
  );
  const caches = { fixed: new Map(), precomputed: new Map(rootValues) };
  return { ...loaded, evalContext: { ...loaded.evalContext, ...caches, keptHosts } };
}

/** Returns an error if `-run-once-on` names a host that no circuit with `run_once` steps has. */
export function checkChosenHost(loaded: LoadedConfiguration, chosen = ""): readonly Diagnostic[] {
  if (chosen === "") return [];
  const circuits = new Set(listRunOnceSteps(loaded).map(({ resource }) => resource.origin!.circuit));
  const hosts = [...new Set([...circuits].flatMap((circuit) => getInventory(loaded).of(circuit).hosts))];
  if (hosts.includes(chosen)) return [];
  const detail = `-run-once-on must name a host of a circuit with run_once steps. ${hosts.length === 0 ? "There is no such circuit, so remove the option." : suggestOrListChoices(chosen, hosts)}`;
  return [errorDiagnostic("unknown-host", `Unknown host ${quoted(chosen)}`, detail)];
}

/** @module Counts the selected steps and hosts of a fleet from the plans of some of its shards. */
import { getInventory } from "../../engine/evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import type { Plan, PlannedChange, SelectedStepAndHostCounts } from "../../engine/plan.ts";
import { getResourceAddress } from "../../engine/step-address.ts";

const createNameSets = () => ({ steps: new Set<string>(), hosts: new Set<string>() });

export class CoverageCounter {
  readonly #chosen = createNameSets();
  readonly #all = createNameSets();
  readonly #skipped: string[] = [];
  readonly #downTargets = new Set<string>();
  /** Every shard lists the failed hosts of the whole fleet. */
  #failed: readonly string[] | undefined;
  #isPartial = false;
  #omitsInstances = false;

  add({ changes, leftOut = [], coverage }: Plan, removedSteps: readonly string[] = []): void {
    for (const step of removedSteps) this.#all.steps.add(step);
    this.#isPartial ||= coverage !== undefined;
    this.#omitsInstances ||= coverage?.omitsInstances === true;
    this.#failed ??= coverage?.failed;
    this.#skipped.push(...(coverage?.skipped ?? []));
    for (const target of coverage?.downTargets ?? []) this.#downTargets.add(target);
    for (const change of changes) for (const names of [this.#chosen, this.#all]) addNames(names, change);
    for (const change of leftOut) addNames(this.#all, change);
  }

  /** Returns the counts, or undefined if no shard has excluded anything. The configuration supplies the other shards. */
  count(loaded: LoadedConfiguration): SelectedStepAndHostCounts | undefined {
    if (!this.#isPartial) return undefined;
    const inventory = getInventory(loaded);
    const configured = [...loaded.resources.values()].flatMap(({ resource: { address, origin } }) =>
      origin?.role === "step" && origin.kind !== "facts" && inventory.circuits.get(origin.circuit)?.size
        ? address
        : [],
    );
    const { procedure } = loaded.configuration;
    // The inventory of a procedure also has the hosts that it can name in `run_on`.
    const hosts =
      procedure === undefined ? inventory.hosts : (inventory.circuits.get(procedure)?.keys() ?? []);
    return {
      ...(this.#omitsInstances && { omitsInstances: true }),
      steps: { chosen: this.#chosen.steps.size, all: new Set([...this.#all.steps, ...configured]).size },
      hosts: { chosen: this.#chosen.hosts.size, all: new Set([...this.#all.hosts, ...hosts]).size },
      ...(this.#skipped.length > 0 && { skipped: this.#skipped }),
      ...(this.#downTargets.size > 0 && { downTargets: [...this.#downTargets] }),
      ...(this.#failed && { failed: this.#failed }),
    };
  }
}

function addNames({ steps, hosts }: ReturnType<typeof createNameSets>, change: PlannedChange): void {
  if (change.role === "step" && change.type !== "conn3x_facts") steps.add(getResourceAddress(change));
  if (change.host !== undefined) hosts.add(change.host);
}

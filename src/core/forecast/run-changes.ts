/** @module Extends the question whether an earlier step affects a step from one host to all hosts of a run. */

import { HostChanges } from "../../model/changes.ts";
import { precedes } from "../../model/host-model.ts";
import type { Key } from "../../model/key.ts";
import type { Containment } from "../../model/transition.ts";
import { isWrite, listObjects } from "../../model/transition.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import type { InstanceTransition } from "./instance-transition.ts";

/** The transitions of a plan, indexed by host and by resource. */
export class RunChanges {
  readonly #byHost = new Map<DeclaredRoute | undefined, HostChanges<InstanceTransition>>();
  /** The transitions without a known host, which count for every host. */
  readonly #anywhere: InstanceTransition[] = [];
  readonly #changedHosts = new Set<DeclaredRoute | undefined>();
  /** The hosts on which each resource makes each of its distinct changes. */
  readonly #byResource = new Map<string, Map<string, Set<DeclaredRoute | undefined>>>();

  constructor(transitions: Iterable<InstanceTransition>) {
    for (const transition of transitions) this.add(transition);
  }

  /** The number of hosts that change. All resources without a known host count as one. */
  get hostCount(): number {
    return this.#changedHosts.size;
  }

  on(host: DeclaredRoute | undefined): HostChanges<InstanceTransition> {
    return this.#byHost.getOrInsertComputed(host, () => new HostChanges(this.#anywhere));
  }

  add(transition: InstanceTransition): void {
    const { host, change, stored, claims, reach } = transition;
    if (host === undefined) {
      for (const changes of this.#byHost.values()) changes.add(transition);
      this.#anywhere.push(transition);
    } else {
      this.on(host).add(transition);
    }
    this.#changedHosts.add(host);
    const variant = JSON.stringify([
      reach.changes,
      reach.allExcept ?? listObjects([...stored, ...claims].filter(isWrite)),
    ]);
    const variants = this.#byResource.getOrInsertComputed(change.resource, () => new Map());
    variants.getOrInsertComputed(variant, () => new Set()).add(host);
  }

  /** Checks whether a step may depend on a resource that changes any host. */
  followsAnyChange({ change }: InstanceTransition): boolean {
    return change.predecessors?.some((resource) => this.#byResource.has(resource)) ?? true;
  }

  /** Checks whether one of the keys may change before a step. See `HostChanges.changesBefore`. */
  mayAffect(step: InstanceTransition, keys: readonly Key[], contains?: Containment): boolean {
    if (keys.some((key) => this.on(step.host).changesBefore(step, key, contains) !== "no")) return true;
    return keys.length > 0 && this.#followsRemoteChange(step);
  }

  /** Like {@link mayAffect}, but ignores the side effects of the steps that are not ordered before this one. */
  mayRepair(step: InstanceTransition, keys: readonly Key[]): boolean {
    const isIndependent = (one: InstanceTransition) =>
      one !== step && !one.isRemoval && step.change.predecessors !== undefined && !precedes(one, step);
    const changes = new HostChanges(
      this.on(step.host).transitions.map((one) => (isIndependent(one) ? { ...one, reach: {} } : one)),
    );
    return keys.some((key) => changes.changesBefore(step, key) !== "no") || this.#followsRemoteChange(step);
  }

  /** A change that is only made on other hosts can have any effect, for example through a network file system. */
  #followsRemoteChange(step: InstanceTransition): boolean {
    const differsElsewhere = (resource: string) =>
      [...(this.#byResource.get(resource)?.values() ?? [])].some((hosts) => !hosts.has(step.host));
    return (step.change.predecessors ?? []).some(differsElsewhere);
  }
}

/** @module Gives access to the instances that a run with `-limit` bypasses, and decodes each one only on demand. */
import { DisplayableError } from "../../../diagnostics/internal-error.ts";
import type { InstanceKey } from "../../../values/address.ts";
import type { Value } from "../../../values/value.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import type { ValueLoader } from "../../evaluate/names/resource-value-store.ts";
import { getInstanceBindings, type InstanceExpansion } from "../../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import type { PlannedChange } from "../../plan.ts";
import type { InstanceSelection } from "../../select/selection.ts";
import type { MutableState, StateInstance, StateResource } from "../../state/state.ts";
import { parseHostKey } from "../../step-address.ts";
import { type InstanceToPlan, planUnselectedInstance } from "../plan-instance.ts";
import { markedObject, type PlannedInstance, toPlannedChange } from "../planned-instance.ts";
import type { RefreshedInstance } from "../stored/refresh.ts";
import type { BypassedKeys } from "./find-bypassed-keys.ts";

/** Decodes a stored instance without reading its host. It returns undefined after reporting an invalid object. */
type StoredInstanceLoader = (
  resource: LoadedResource,
  stored: StateInstance,
  problems: DiagnosticCollector,
) => RefreshedInstance | undefined;

interface BypassOptions {
  readonly loaded: LoadedConfiguration;
  readonly state: MutableState;
  readonly selection: InstanceSelection;
  readonly bypassedKeys: BypassedKeys;
}

/** The instances that the planner neither refreshes nor plans. See `find-bypassed-keys.ts` for the conditions. */
export class BypassedInstances {
  readonly #options: BypassOptions;
  readonly #load: StoredInstanceLoader;

  constructor({ loaded, state, selection, bypassedKeys }: BypassOptions, load: StoredInstanceLoader) {
    this.#options = { loaded, state, selection, bypassedKeys };
    this.#load = load;
  }

  get isEmpty(): boolean {
    return [...this.#options.bypassedKeys.values()].every(({ size }) => size === 0);
  }

  /** Returns the keys that are not bypassed. */
  omit(resource: string, keys: readonly InstanceKey[]): readonly InstanceKey[] {
    const bypassed = this.#options.bypassedKeys.get(resource);
    return bypassed === undefined ? keys : keys.filter((key) => !bypassed.has(key));
  }

  /** Returns the resources of the state without the bypassed instances. */
  listRemainingResources(): ReadonlyMap<string, StateResource> {
    return new Map(
      [...this.#options.state.resources].map(([address, resource]) => {
        if (!this.#options.bypassedKeys.has(address)) return [address, resource];
        const keys = this.omit(address, [...resource.instances.keys()]);
        return [
          address,
          { ...resource, instances: new Map(keys.map((key) => [key, resource.instances.get(key)!])) },
        ];
      }),
    );
  }

  /** Returns the function with which expressions read the bypassed instances of a resource, if it has any. */
  createValueLoader(address: string, problems: DiagnosticCollector): ValueLoader | undefined {
    const { loaded, state, bypassedKeys } = this.#options;
    const keys = bypassedKeys.get(address);
    if (keys === undefined) return undefined;
    return (key): Value | undefined => {
      const stored = keys.has(key) ? state.get(address, key) : undefined;
      const found = stored && this.#load(loaded.resources.get(address)!, stored, problems);
      return found && markedObject(found.type, found.object, found.marks);
    };
  }

  /**
   * Adds the bypassed steps and hosts to the selection's counts. One instance of each is enough, unless a filter has
   * matched nothing so far, because it may name any instance.
   */
  register(): void {
    if (this.isEmpty) return;
    const { loaded, selection, bypassedKeys } = this.#options;
    const add = (address: string, key: InstanceKey) =>
      selection.includes(address, getInstanceSubject(loaded.resources.get(address)!.resource, address, key));
    const hosts = new Set<string | undefined>();
    const seen = new Set<ReadonlySet<InstanceKey>>();
    for (const [address, keys] of bypassedKeys) {
      let isFirst = true;
      for (const key of keys) {
        const { host } = parseHostKey(key)!;
        if (isFirst || !hosts.has(host)) add(address, key);
        hosts.add(host);
        isFirst = false;
        // The steps of a circuit share one set of keys, whose hosts were all added for the first step.
        if (seen.has(keys)) break;
      }
      seen.add(keys);
    }
    if (selection.unknownNames().length > 0)
      for (const [address, keys] of bypassedKeys) for (const key of keys) add(address, key);
  }

  /** Lists the addresses of the bypassed instances that are in the state. */
  listStored(): readonly Pick<PlannedInstance, "resource" | "key" | "subject" | "loaded">[] {
    return [...this.#iterateStored()].map(([loaded, { key }]) => {
      const { resource } = loaded;
      return {
        resource: resource.address,
        key,
        loaded,
        subject: getInstanceSubject(resource, resource.address, key),
      };
    });
  }

  /** Returns the inputs for evaluating the configuration of the bypassed instances of some resource types. */
  listConfigured(
    types: ReadonlySet<string>,
    expansions: ReadonlyMap<string, InstanceExpansion>,
  ): readonly Pick<InstanceToPlan, "loaded" | "self" | "subject" | "refreshed">[] {
    const { loaded: configuration, state, bypassedKeys } = this.#options;
    return [...bypassedKeys].flatMap(([address, keys]) => {
      const [loaded, expansion] = [configuration.resources.get(address)!, expansions.get(address)!];
      return (types.has(loaded.type.name) ? [...keys] : []).map((key) => {
        const stored = state.get(address, key);
        return {
          loaded,
          self: getInstanceBindings(expansion, key),
          subject: getInstanceSubject(loaded.resource, address, key, expansion),
          refreshed: stored && this.#load(loaded, stored, new DiagnosticCollector()),
        };
      });
    });
  }

  /** Decodes the instances that an apply must write again because their schema has changed. */
  *loadOutdated(problems: DiagnosticCollector): Iterable<RefreshedInstance> {
    for (const [loaded, stored] of this.#iterateStored()) {
      const found =
        stored.schemaVersion !== loaded.type.schema.version && this.#load(loaded, stored, problems);
      if (found) yield found;
    }
  }

  /**
   * Decodes all stored instances as unchanged entries of a plan.
   *
   * @throws DisplayableError if a stored object is invalid
   */
  listChanges(): readonly PlannedChange[] {
    const problems = new DiagnosticCollector();
    return [...this.#iterateStored()].map(([loaded, stored]) => {
      const refreshed = this.#load(loaded, stored, problems);
      if (refreshed === undefined) throw new DisplayableError(problems.all.at(-1)!.detail);
      const { subject, key } = refreshed;
      const planned = planUnselectedInstance({ loaded, subject, key, self: {}, refreshed })!;
      const { unread: _, ...change } = toPlannedChange(planned, undefined, refreshed);
      return change;
    });
  }

  *#iterateStored(): Iterable<readonly [LoadedResource, StateInstance]> {
    const { loaded, state, bypassedKeys } = this.#options;
    for (const [address, keys] of bypassedKeys) {
      const resource = loaded.resources.get(address)!;
      for (const stored of state.resources.get(address)?.instances.values() ?? [])
        if (keys.has(stored.key)) yield [resource, stored];
    }
  }
}

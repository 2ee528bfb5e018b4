/** @module Gives one shard access to the instances of other shards, and records which of them it needs. */

import type { Provider } from "../../core/index.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import { getHostPlacements } from "../../engine/evaluate/hosts/host-zones.ts";
import type { LoadedConfiguration, ResourceTypeInfo } from "../../engine/evaluate/load-configuration.ts";
import { ownsInstance, type ShardBoundary } from "../../engine/evaluate/resources/shard-boundary.ts";
import type { RunCache } from "../../engine/evaluate/run-cache.ts";
import { getRevision, getSeenRevisions } from "../../engine/plan/idle-revisions.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import type { ShardPlanning } from "../../engine/plan/shard-planning.ts";
import type { InstanceKey } from "../../values/address.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, type Value } from "../../values/value.ts";
import { listInstanceMachines, toForeignInstance } from "./foreign-instance.ts";
import type { ImportName, ShardImportLists, ShardNeeds, SharedChange } from "./shard-plan.ts";

/** The hosts of a shard, or `root` for the shard that manages the instances without a host. */
export type ShardHosts = readonly string[] | "root";

/** Returns the value of an imported instance. During an apply, that depends on whether the instance has been applied. */
export type ImportedValueReader = (change: SharedChange) => Value | undefined;

/** The boundary of one shard, with the imports that are available to it. */
export class ShardImports implements ShardBoundary {
  readonly unmatched = new DiagnosticCollector();
  readonly unresolvedReplacements: ShardPlanning["unresolvedReplacements"] = new Map();
  readValue: ImportedValueReader = ({ after }) => after;
  /** The instances of other shards that the planner has found on the machines that this shard changes. */
  neighbours: readonly PlannedInstance[] = [];
  readonly #hosts: ReadonlySet<string> | "root";
  readonly #lists: ShardImportLists;
  readonly #needed = new Set<ImportName>();
  readonly #machines = new Set<string>();
  readonly runCache: RunCache | undefined;

  constructor(hosts: ShardHosts, lists: ShardImportLists, runCache?: RunCache) {
    this.runCache = runCache;
    this.#hosts = hosts === "root" ? hosts : new Set(hosts);
    const isForeign = (change: SharedChange) => !ownsInstance(this, change);
    this.#lists = new Map([...lists].map(([name, changes]) => [name, changes.filter(isForeign)]));
  }

  /** Whether a requested resource has not been imported yet, so that the shard will be planned again. */
  get isIncomplete(): boolean {
    return [...this.#needed].some((name) => name.startsWith("resource ") && !this.#lists.has(name));
  }

  /** The imports that have been requested so far. */
  get needs(): ShardNeeds {
    return { imports: [...this.#needed].sort(), machines: [...this.#machines].sort() };
  }

  ownsHost(host: string | undefined): boolean {
    return this.#hosts === "root" ? host === undefined : host !== undefined && this.#hosts.has(host);
  }

  readForeign(resource: string, key: InstanceKey): Value | undefined {
    const changes = this.#request(`resource ${resource}`);
    const change = changes && indexByKey(changes).get(key);
    return change === undefined || isNull(change.after) ? undefined : this.readValue(change);
  }

  #request(name: ImportName): readonly SharedChange[] | undefined {
    this.#needed.add(name);
    return this.#lists.get(name);
  }

  /** Returns the interface for the planner. */
  connect(loaded: LoadedConfiguration, onResourcePlanned: ShardPlanning["onResourcePlanned"]): ShardPlanning {
    const convert = memoize((changes: readonly SharedChange[]) =>
      changes.map((change) => toForeignInstance(change, loaded)),
    );
    const importList = (name: ImportName) => convert(this.#request(name) ?? noChanges);
    return {
      ownsHost: (host) => this.ownsHost(host),
      readForeign: (resource, key) => this.readForeign(resource, key),
      importResource: (resource) => importList(`resource ${resource}`),
      findImported: (resource) => {
        const changes = this.#lists.get(`resource ${resource}`);
        return changes && convert(changes);
      },
      importNeighbours: (own) => {
        this.neighbours = this.#importNeighbours(own, loaded, importList);
        return this.neighbours;
      },
      importNotifiers: (own) => this.importNotifiers(own, loaded),
      importDeletions: () => importList("deletions"),
      onResourcePlanned,
      unmatched: this.unmatched,
      unresolvedReplacements: this.unresolvedReplacements,
    };
  }

  /**
   * Passes the imported neighbours to the provider before planning. It then knows which objects Conn3x has created, and
   * which list items, such as SSH keys, other instances still declare.
   */
  registerNeighbours(provider: Provider, loaded: LoadedConfiguration): void {
    const names: readonly ImportName[] = [...listVisitingResources(loaded), "machines"];
    for (const { type, before, after, claims } of names.flatMap((name) => this.#lists.get(name) ?? [])) {
      const [prior, planned] = [unmarkDeep(before).value, unmarkDeep(after).value];
      provider.recordUnplanned?.(
        { type, prior, config: planned, priorPrivate: claims!.priorPrivate },
        planned,
      );
    }
  }

  /** Returns the changing steps of other shards that can notify the given instances, which may include shared handlers. */
  importNotifiers(own: readonly PlannedInstance[], loaded: LoadedConfiguration): readonly PlannedInstance[] {
    const handlers = own.filter(({ subject, decision }) => subject.isShared && decision.action !== "none");
    if (handlers.length === 0) return [];
    const notifiers = new Set(handlers.flatMap((handler) => handler.loaded?.notifiers ?? []));
    const names: readonly ImportName[] = [
      "deletions",
      ...[...notifiers].map((one) => `resource ${one}` as const),
    ];
    const changes = names.flatMap((name) => this.#request(name) ?? []);
    const isComplete = notifiers.values().every((one) => this.#lists.has(`resource ${one}`));
    const former = isComplete
      ? listPossibleFormerNotifiers(handlers, changes, loaded).difference(notifiers)
      : [];
    return [...changes, ...[...former].flatMap((one) => this.#request(`resource ${one}`) ?? [])]
      .filter(({ decision }) => decision.action !== "none")
      .map((change) => toForeignInstance(change, loaded));
  }

  /**
   * Two shards can meet on one machine if a step sets `run_on`, if a resource has no host, or if a host has been renamed.
   * The first two are imported by resource. The shard that leaves its own hosts also imports the machines that it visits.
   */
  #importNeighbours(
    own: readonly PlannedInstance[],
    loaded: LoadedConfiguration,
    importList: (name: ImportName) => readonly PlannedInstance[],
  ): readonly PlannedInstance[] {
    const changing = own.filter(({ decision, type }) => decision.action !== "none" && managesObject(type));
    if (changing.length === 0) return [];
    const { hosts } = getHostPlacements(loaded);
    const machines = new Set<string>();
    for (const instance of changing) {
      const endpoints = hosts.get(instance.subject.host ?? "")?.endpoints ?? [];
      for (const machine of listInstanceMachines(instance)) {
        machines.add(machine);
        if (!endpoints.some((endpoint) => endpoint.startsWith(`${machine}:`))) this.#machines.add(machine);
      }
    }
    const visiting = listVisitingResources(loaded).flatMap(importList);
    const all = [...visiting, ...(this.#machines.size === 0 ? [] : importList("machines"))];
    const neighbours = all.filter((one) =>
      listInstanceMachines(one).some((machine) => machines.has(machine)),
    );
    return [...new Map(neighbours.map((one) => [one.subject.address, one])).values()];
  }
}

/**
 * Returns the resources whose deposed objects a shared handler may have loaded (rule C28). They matter only if its stored
 * triggers have a revision that none of `changes` accounts for.
 */
function listPossibleFormerNotifiers(
  handlers: readonly PlannedInstance[],
  changes: readonly SharedChange[],
  { resources }: LoadedConfiguration,
): ReadonlySet<string> {
  const known = new Set<unknown>(changes.map(({ before }) => getRevision(before)?.data));
  return new Set(
    handlers
      .filter((handler) => !getSeenRevisions(handler).isSubsetOf(known))
      .flatMap((handler) => handler.loaded?.allPredecessors ?? [])
      .filter((address) => resources.get(address)?.createBeforeDestroy),
  );
}

/** Names the imports for the resources that can manage objects on the hosts of other shards. */
const listVisitingResources = ({ resources }: LoadedConfiguration): readonly ImportName[] =>
  [...resources.values()]
    .filter(
      ({ resource: { mode, origin }, type }) =>
        mode !== "data" && managesObject(type) && (!origin || origin.runOn),
    )
    .map(({ resource }) => `resource ${resource.address}` as const);

const noChanges: readonly SharedChange[] = [];

const indexByKey = memoize(
  (changes: readonly SharedChange[]) => new Map(changes.map((one) => [one.key, one])),
);

/** Checks whether two instances of a type can manage the same object, unlike two commands. */
const managesObject = memoize(({ schema }: ResourceTypeInfo) =>
  Object.values(schema.attributes).some(({ identity }) => identity),
);

/**
 * @module Records the changes that a run plans on each host, so that plan checks can allow for prerequisites that other
 * steps provide.
 */
import type { PlainObject } from "../../values/plain-data.ts";
import { HostRecord } from "./host-record.ts";

/** The changes that one run plans to make on each host. */
export interface PlannedChanges {
  /** Returns the record of a host. */
  on(host: string): HostRecord;
  /**
   * Records that an instance will change the host.
   * @param instance a key that is unique on the host and stays the same if the instance is planned again
   */
  add(host: string, instance: string): void;
  /** Checks whether any other instance will change the host. */
  hasOthers(host: string, instance: string): boolean;
  /** Records the names of the objects that an instance of the given type will remove from the host. */
  recordRemovals(host: string, type: string, names: readonly string[]): void;
  /** Returns the names of the objects of the given type that the run will remove from the host. */
  removedNames(host: string, type: string): ReadonlySet<string>;
  /**
   * Records the names, such as user names, that a step will create on the host, so that later steps do not report them
   * as missing.
   */
  provide(host: string, type: string, names: readonly string[]): void;
  /** Returns the names of the objects of the given type that the run will provide on the host. */
  provided(host: string, type: string): ReadonlySet<string>;
  /** Returns the keys of the properties of the host that the run alters. See `invalidated-steps.ts`. */
  altered(host: string): Set<string>;
  /** Checks whether {@link altered} has been called for any host. */
  hasAltered(): boolean;
  /**
   * Returns the computed attributes that the first plan of an instance predicted, or `now` if this is its first plan.
   * OpenTofu plans again during the apply, after earlier steps have changed the host, and rejects values that differ
   * from the first plan (rule A2).
   */
  predicted(host: string, instance: string, now: PlainObject): PlainObject;
}

export function createPlannedChanges(): PlannedChanges {
  const byHost = new Map<string, Set<string>>();
  const [removed, provided] = [namesByKind(), namesByKind()];
  const predictions = new Map<string, PlainObject>();
  const alteredKeys = new Map<string, Set<string>>();
  const hosts = new Map<string, HostRecord>();
  return {
    on(host) {
      if (!hosts.has(host)) hosts.set(host, new HostRecord());
      return hosts.get(host)!;
    },
    altered(host) {
      if (!alteredKeys.has(host)) alteredKeys.set(host, new Set());
      return alteredKeys.get(host)!;
    },
    hasAltered: () => alteredKeys.size > 0,
    predicted(host, instance, now) {
      const key = `${host} ${instance}`;
      const values = { ...now, ...predictions.get(key) };
      predictions.set(key, values);
      return values;
    },
    add(host, instance) {
      const changes = byHost.get(host) ?? new Set();
      byHost.set(host, changes.add(instance));
    },
    hasOthers(host, instance) {
      const changes = byHost.get(host) ?? new Set();
      return changes.size > (changes.has(instance) ? 1 : 0);
    },
    recordRemovals: removed.add,
    removedNames: removed.get,
    provide: provided.add,
    provided: provided.get,
  };
}

function namesByKind() {
  const sets = new Map<string, Set<string>>();
  const get = (host: string, type: string): Set<string> => sets.get(`${host} ${type}`) ?? new Set();
  const add = (host: string, type: string, names: readonly string[]): void => {
    for (const name of names) sets.set(`${host} ${type}`, get(host, type).add(name));
  };
  return { add, get };
}

/**
 * @module Records the changes that a run plans on each host, so that plan checks can allow for prerequisites that other
 * steps provide.
 */
import type { Route } from "../../values/host-identifiers.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { HostRecord } from "./host-record.ts";

/** The changes that one run plans to make on each host. */
export interface PlannedChanges {
  readonly hosts: ReadonlyMap<Route, HostRecord>;
  /** Returns the record of a host. */
  on(host: Route): HostRecord;
  /**
   * Returns the computed attributes that the first plan of an instance predicted, or `now` if this is its first plan.
   * OpenTofu plans again during the apply, after earlier steps have changed the host, and rejects values that differ
   * from the first plan (rule A2).
   */
  predicted(host: Route, instance: string, now: PlainObject): PlainObject;
}

export function createPlannedChanges(): PlannedChanges {
  const predictions = new Map<string, PlainObject>();
  const hosts = new Map<Route, HostRecord>();
  return {
    hosts,
    on(host) {
      return hosts.getOrInsertComputed(host, () => new HostRecord());
    },
    predicted(host, instance, now) {
      const key = `${host} ${instance}`;
      const values = { ...now, ...predictions.get(key) };
      predictions.set(key, values);
      return values;
    },
  };
}

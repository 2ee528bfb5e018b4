/**
 * @module What a run plans to change on each host: what one step needs there, another may provide.
 */
import type { PlainObject } from "../../values/plain.ts";
import { createMemberRegistry, type MemberRegistry } from "../members/member-registry.ts";

export interface PlannedChanges {
  /** @param instance distinguishes the instances of a host, and is the same whenever one is planned again */
  add(host: string, instance: string): void;
  /** Whether anything else is to change on the host. */
  hasOthers(host: string, instance: string): boolean;
  /** @param names of objects that an instance of a kind is to take away */
  takeAway(host: string, type: string, names: readonly string[]): void;
  /** Names of the objects of a kind that instances take away from the host. */
  takenAway(host: string, type: string): ReadonlySet<string>;
  /** @param names of objects that an instance of a kind is to bring */
  provide(host: string, type: string, names: readonly string[]): void;
  /** Names of the objects of a kind that instances bring to the host. */
  provided(host: string, type: string): ReadonlySet<string>;
  /** The members that the instances of a kind declare on the host. */
  members(host: string, type: string): MemberRegistry;
  /**
   * What the first plan of an instance has read of its computed attributes; `now` if this is the first. OpenTofu plans again
   * during the apply, after earlier steps have changed the host, and refuses other values then (A2).
   */
  predicted(host: string, instance: string, now: PlainObject): PlainObject;
}

export function createPlannedChanges(): PlannedChanges {
  const byHost = new Map<string, Set<string>>();
  const [away, brought] = [namesByKind(), namesByKind()];
  const promised = new Map<string, PlainObject>();
  const registries = new Map<string, MemberRegistry>();
  return {
    members(host, type) {
      const key = `${host} ${type}`;
      if (!registries.has(key)) registries.set(key, createMemberRegistry());
      return registries.get(key)!;
    },
    predicted(host, instance, now) {
      const key = `${host} ${instance}`;
      const values = { ...now, ...promised.get(key) };
      promised.set(key, values);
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
    takeAway: away.add,
    takenAway: away.get,
    provide: brought.add,
    provided: brought.get,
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

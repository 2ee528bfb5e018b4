/**
 * @module Stores the resource attributes that expressions can read: planned values during planning, and actual values
 * during apply.
 */
import type { InstanceKey } from "../../../values/address.ts";
import { memoize } from "../../../values/memoize.ts";
import type { Type } from "../../../values/type.ts";
import { dynamicType } from "../../../values/type.ts";
import { nullValue, objectValue, tupleValue, unknownValue, type Value } from "../../../values/value.ts";
import {
  getHostKey,
  hasKey,
  type InstanceExpansion,
  listAllInstanceKeys,
} from "../resources/instance-expansion.ts";
import type { ResourceValueReader } from "../resources/resource-values.ts";

/** Returns the value of an instance that is never assigned one, or undefined if it has none. */
export type ValueLoader = (key: InstanceKey) => Value | undefined;

interface ResourceValueEntry {
  readonly address: string;
  readonly expansion: InstanceExpansion;
  /** The unknown value that is returned for instances that have not been planned or applied yet. */
  readonly pending: Value;
  readonly instances: Map<InstanceKey, Value>;
  readonly load: ValueLoader | undefined;
  /** The results of {@link load}. They are kept apart, because loading a value must not change the version. */
  readonly loaded: Map<InstanceKey, Value>;
  /** The combined value of all instances, which is built on first use. */
  whole: Value | undefined;
  /** The step's instances, keyed by host name and then by `for_each` key. Each entry is built on first use. */
  onHosts: Map<string, Value> | undefined;
}

/** The values of all resource instances in the plan or apply phase. */
export class ResourceValueStore implements ResourceValueReader {
  readonly #resources = new Map<string, ResourceValueEntry>();

  /**
   * Registers the instances of a resource. Each instance is unknown until {@link set} assigns its value.
   *
   * @param load provides the values of further instances when an expression reads them
   */
  declare(address: string, expansion: InstanceExpansion, objectType: Type, load?: ValueLoader): void {
    this.#resources.set(address, {
      address,
      expansion,
      pending: unknownValue(objectType),
      instances: new Map(),
      load,
      loaded: new Map(),
      whole: undefined,
      onHosts: undefined,
    });
  }

  set(address: string, key: InstanceKey, value: Value): void {
    const known = this.#resources.get(address)!;
    known.instances.set(key, value);
    known.whole = undefined;
    known.onHosts = undefined;
  }

  version(address: string): number {
    return this.#resources.get(address)?.instances.size ?? 0;
  }

  shape(address: string): "single" | "count" | "each" | "unknown" {
    return this.#resources.get(address)?.expansion.kind ?? "unknown";
  }

  instance(address: string, key: InstanceKey): Value | undefined {
    const known = this.#resources.get(address);
    if (known === undefined || !hasKey(known.expansion, key)) return undefined;
    return getInstanceValue(known, key);
  }

  whole(address: string): Value {
    const known = this.#resources.get(address);
    if (known === undefined) return unknownValue(dynamicType);
    known.whole ??= combineInstances(known);
    return known.whole;
  }

  onHost(address: string, host: string | undefined): Value {
    const known = this.#resources.get(address);
    if (known === undefined || host === undefined) return unknownValue(dynamicType);
    known.onHosts ??= new Map();
    return known.onHosts.getOrInsertComputed(host, () =>
      combineByOwnKey(known, groupKeysByHost(known.expansion).get(host) ?? []),
    );
  }

  byOwnKey(address: string): Value {
    const known = this.#resources.get(address);
    if (known === undefined) return unknownValue(dynamicType);
    return combineByOwnKey(known, listOwnKeys(known.expansion));
  }
}

function getInstanceValue(
  { address, expansion: { owned }, instances, pending, load, loaded }: ResourceValueEntry,
  key: InstanceKey,
): Value {
  const isForeign = owned !== undefined && !owned.keys.has(key);
  if ((isForeign || load !== undefined) && !instances.has(key)) {
    const found = loaded.get(key) ?? (isForeign ? owned.boundary.readForeign(address, key) : load!(key));
    if (found !== undefined) {
      loaded.set(key, found);
      return found;
    }
  }
  return instances.get(key) ?? pending;
}

function combineInstances(known: ResourceValueEntry): Value {
  const { expansion } = known;
  const values = listAllInstanceKeys(expansion).map((key) => [key, getInstanceValue(known, key)] as const);
  if (expansion.kind === "single") return values[0]?.[1] ?? nullValue(dynamicType);
  if (expansion.kind === "count") return tupleValue(values.map(([, value]) => value));
  return objectValue(new Map(values.map(([key, value]) => [String(key), value])));
}

/** The host and the `for_each` key of an instance of a step that sets `for_each`. */
interface OwnKey {
  readonly key: InstanceKey;
  readonly host: string;
  readonly own: string;
}

const combineByOwnKey = (known: ResourceValueEntry, keys: readonly OwnKey[]): Value =>
  objectValue(new Map(keys.map(({ key, own }) => [own, getInstanceValue(known, key)])));

const listOwnKeys = (expansion: InstanceExpansion): readonly OwnKey[] =>
  listAllInstanceKeys(expansion).flatMap((key) => {
    const { host, own } = getHostKey(expansion, key) ?? {};
    return host === undefined || own === undefined ? [] : [{ key, host, own }];
  });

const groupKeysByHost = memoize((expansion: InstanceExpansion) =>
  Map.groupBy(listOwnKeys(expansion), ({ host }) => host),
);

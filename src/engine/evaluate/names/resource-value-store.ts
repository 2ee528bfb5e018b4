/**
 * @module Stores the resource attributes that expressions can read: planned values during planning, and actual values
 * during apply.
 */
import { collapseSshBlock } from "../../../host/login/index.ts";
import type { InstanceKey } from "../../../values/address.ts";
import { type PackedValue, unpack } from "../../../values/packed-value.ts";
import type { Type } from "../../../values/type.ts";
import { dynamicType } from "../../../values/type.ts";
import { objectValue, tupleValue, unknownValue, type Value } from "../../../values/value.ts";
import { getHostKey, type InstanceExpansion, listInstanceKeys } from "../resources/instance-expansion.ts";
import type { ResourceValueReader } from "../resources/resource-values.ts";

interface ResourceValueEntry {
  readonly expansion: InstanceExpansion;
  readonly keys: ReadonlySet<InstanceKey>;
  /** The unknown value that is returned for instances that have not been planned or applied yet. */
  readonly pending: Value;
  readonly instances: Map<InstanceKey, PackedValue>;
  readonly usesSshSettings: boolean;
  /** The combined value of all instances, which is built on first use. */
  whole: Value | undefined;
  /** The step's instances, keyed by host name and then by `for_each` key. The index is built on first use. */
  onHosts: ReadonlyMap<string, Value> | undefined;
}

/** The values of all resource instances in the plan or apply phase. */
export class ResourceValueStore implements ResourceValueReader {
  readonly #resources = new Map<string, ResourceValueEntry>();

  /**
   * Registers the instances of a resource. Each instance is unknown until {@link set} assigns its value.
   *
   * @param usesSshSettings whether expressions find the login in `ssh_settings`, as they do under external engines
   */
  declare(address: string, expansion: InstanceExpansion, objectType: Type, usesSshSettings = false): void {
    this.#resources.set(address, {
      expansion,
      keys: new Set(listInstanceKeys(expansion)),
      pending: unknownValue(objectType),
      instances: new Map(),
      usesSshSettings,
      whole: undefined,
      onHosts: undefined,
    });
  }

  set(address: string, key: InstanceKey, value: PackedValue): void {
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
    if (known === undefined || !known.keys.has(key)) return undefined;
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
    known.onHosts ??= groupInstancesByHost(known);
    return known.onHosts.get(host) ?? objectValue({});
  }

  byOwnKey(address: string): Value {
    const known = this.#resources.get(address);
    if (known === undefined) return unknownValue(dynamicType);
    return objectValue(new Map(listKeyedInstances(known).map(({ own, value }) => [own, value])));
  }
}

function getInstanceValue(
  { instances, pending, usesSshSettings }: ResourceValueEntry,
  key: InstanceKey,
): Value {
  const packed = instances.get(key) ?? pending;
  const value = usesSshSettings ? collapseSshBlock(unpack(packed)) : unpack(packed);
  if (value !== packed) instances.set(key, value);
  return value;
}

function combineInstances(known: ResourceValueEntry): Value {
  const { expansion, keys } = known;
  const values = [...keys].map((key) => [key, getInstanceValue(known, key)] as const);
  if (expansion.kind === "single") return values[0]![1];
  if (expansion.kind === "count") return tupleValue(values.map(([, value]) => value));
  return objectValue(new Map(values.map(([key, value]) => [String(key), value])));
}

function groupInstancesByHost(known: ResourceValueEntry): ReadonlyMap<string, Value> {
  const hosts = new Map<string, Map<string, Value>>();
  for (const { host, own, value } of listKeyedInstances(known)) {
    const onHost = hosts.get(host) ?? new Map<string, Value>();
    hosts.set(host, onHost.set(own, value));
  }
  return new Map([...hosts].map(([host, onHost]) => [host, objectValue(onHost)]));
}

/** Returns the host, `for_each` key and value of each instance of a step that sets `for_each`. */
const listKeyedInstances = (known: ResourceValueEntry) =>
  [...known.keys].flatMap((key) => {
    const { host, own } = getHostKey(known.expansion, key) ?? {};
    return host === undefined || own === undefined
      ? []
      : [{ host, own, value: getInstanceValue(known, key) }];
  });

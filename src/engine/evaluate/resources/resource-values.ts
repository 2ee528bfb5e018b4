/** @module Defines how expressions read resource values, and how those reads are recorded. */
import type { InstanceKey } from "../../../values/address.ts";
import { dynamicType } from "../../../values/type.ts";
import { unknownValue, type Value } from "../../../values/value.ts";

/** Records that an expression referenced a resource or one of its instances, for dependency tracking. */
export interface RecordedResourceReference {
  /** The address of the resource. */
  readonly resource: string;
  /** Whether the expression read all instances or only the instance identified by `key`. */
  readonly of: "all" | "one";
  readonly key: InstanceKey;
  /** Limits the dependency to the instances on this host. It applies only if `of` is "all". */
  readonly host?: string;
}

/** Gives expressions access to resource attributes during a plan or an apply. */
export interface ResourceValueReader {
  /**
   * Returns whether the resource uses `count`, `for_each` or neither. The result is "unknown" until its instances are
   * determined.
   */
  shape(address: string): "single" | "count" | "each" | "unknown";
  /** Returns the value of one instance, or undefined if the instance does not exist. */
  instance(address: string, key: InstanceKey): Value | undefined;
  /** Returns the whole resource: an object for `for_each`, a tuple for `count`, or otherwise the single instance. */
  whole(address: string): Value;
  /**
   * Returns the instances of a `for_each` step on one host, keyed by `each.key`. The result is unknown if `host` is
   * undefined.
   */
  onHost(address: string, host: string | undefined): Value;
  /** Returns the instances of a step that sets both `run_once` and `for_each`, keyed by `each.key`. */
  byOwnKey(address: string): Value;
  /** Returns the number of instances that have a value so far. Caches compare this number to detect stale entries. */
  version(address: string): number;
}

/** Resource values for use before planning, when every resource is unknown unless it is in `hostData`. */
export const unknownResources: ResourceValueReader = {
  shape: () => "unknown",
  instance: () => undefined,
  whole: () => unknownValue(dynamicType),
  onHost: () => unknownValue(dynamicType),
  byOwnKey: () => unknownValue(dynamicType),
  version: () => 0,
};

/** @module Defines how expressions read resource values, and how those reads are recorded. */
import type { InstanceKey } from "../../../values/address.ts";
import { dynamicType } from "../../../values/type.ts";
import { unknownValue, type Value } from "../../../values/value.ts";

/** A record that an expression read a resource or one of its instances. */
export interface ResourceAccess {
  /** The address of the resource. */
  readonly resource: string;
  /** Whether the expression read all instances or only the instance identified by `key`. */
  readonly of: "all" | "one";
  readonly key: InstanceKey;
  /** If `of` is `all`, narrows the read to the instances on this host. */
  readonly host?: string;
}

/** Provides the resource values of one phase to expressions. */
export interface ResourceValues {
  /** Returns how the resource's instances are keyed, or `unknown` if the resource has not been expanded yet. */
  shape(address: string): "single" | "count" | "each" | "unknown";
  /** Returns the value of one instance, or undefined if the instance does not exist. */
  instance(address: string, key: InstanceKey): Value | undefined;
  /** Returns the whole resource: an object for `for_each`, a tuple for `count`, or otherwise the single instance. */
  whole(address: string): Value;
  /**
   * Returns a step's instances on one host, keyed by the step's own `for_each` key. `host` is undefined if it is not
   * known yet.
   */
  onHost(address: string, host: string | undefined): Value;
  /** Returns all instances of a step that runs on a single host, keyed by the step's own `for_each` key. */
  byOwnKey(address: string): Value;
  /** Returns a counter that increases whenever another instance of the resource receives a value. */
  version(address: string): number;
}

/** Resource values for use before planning, when every resource is unknown. */
export const unknownResources: ResourceValues = {
  shape: () => "unknown",
  instance: () => undefined,
  whole: () => unknownValue(dynamicType),
  onHost: () => unknownValue(dynamicType),
  byOwnKey: () => unknownValue(dynamicType),
  version: () => 0,
};

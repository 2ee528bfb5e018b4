/** @module Restricts the instances of a configuration to those that one shard of a fleet manages. */

import type { Resource } from "../../../compiler/index.ts";
import type { InstanceKey } from "../../../values/address.ts";
import type { Value } from "../../../values/value.ts";
import type { RunCache } from "../run-cache.ts";

/**
 * Separates the instances of a shard from those of other shards. Expressions see the instances of the whole fleet, but
 * only the shard's own instances are validated, planned and applied.
 */
export interface ShardBoundary {
  /** The cache that the shard shares with the other shards of its run in this process. */
  readonly runCache?: RunCache | undefined;
  /** Checks whether the shard manages the instances of a host, or those without a host if `host` is undefined. */
  ownsHost(host: string | undefined): boolean;
  /** Returns the marked value of an instance in another shard, or undefined if it is not known yet. */
  readForeign(resource: string, key: InstanceKey): Value | undefined;
}

/** Checks whether a shard manages an instance. A shared handler belongs to no host, although its key names its target. */
export const ownsInstance = (
  shard: ShardBoundary,
  { host, isShared }: { readonly host: string | undefined; readonly isShared?: true },
): boolean => shard.ownsHost(isShared ? undefined : host);

/** A resource in a run that may be restricted to one shard. */
export type ResourceInShard = Resource & { readonly shard?: ShardBoundary };

/** The part of a resource's instances that belongs to the current shard. */
export interface OwnedInstances {
  /** The keys in order. */
  readonly keys: ReadonlySet<InstanceKey>;
  readonly boundary: ShardBoundary;
}

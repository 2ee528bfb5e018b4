/** @module Identifies shards and the workspaces that hold their states. */

/** A shard, without its hosts. */
export interface ShardReference {
  /** The zone and a number, such as `dmz-2`, or `root`. */
  readonly id: string;
  readonly zone: string;
}

/** A set of hosts from one zone, whose instances from all circuits are stored in one state. */
export interface Shard extends ShardReference {
  /** The host names in ascending order, including removed hosts that may still have instances. */
  readonly hosts: readonly string[];
  /** The hosts that a plan has assigned to the shard without storing that. It is set if the stored map is incomplete. */
  readonly provisionalHosts?: readonly string[];
}

/** Returns the distinct zones of some shards, in the order of their first occurrence. */
export const listZones = (shards: readonly Pick<ShardReference, "zone">[]): readonly string[] => [
  ...new Set(shards.map(({ zone }) => zone)),
];

/** The ID of the shard that has no hosts. Its state holds the outputs and the resources that belong to no host. */
export const rootShardId = "root";

/** Returns the backend workspace of a shard's state. The root shard uses the user's workspace itself. */
export const getShardWorkspace = (workspace: string, shard: string): string =>
  shard === rootShardId ? workspace : `${workspace}@shard-${shard}`;

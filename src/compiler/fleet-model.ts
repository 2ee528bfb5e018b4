/** @module The model of the `fleet` block, which divides the state into shards. */
import type { SourceRange } from "../diagnostics/source.ts";

/** The `fleet` block of the root module. */
export interface FleetBlock {
  /** The range of the block header. */
  readonly range: SourceRange;
  /** The number of hosts at which a shard stops receiving new hosts. The default is 250. */
  readonly shardSize: number;
  /** The Temporal service that orchestrates runs. Absent if there is no `temporal` block. */
  readonly temporal?: {
    /** The frontend of the service, as `HOST:PORT`. */
    readonly address: string;
    /** The default is `default`. */
    readonly namespace: string;
  };
}

/** @module Loads the storage of sharded configurations on demand, so that other runs do not pay for it at start-up. */
import type { createShardDriver } from "./create-shard-driver.ts";

/** See {@link createShardDriver}. */
export const openShardDriver: typeof createShardDriver = async (...parameters) =>
  (await import("./create-shard-driver.ts")).createShardDriver(...parameters);

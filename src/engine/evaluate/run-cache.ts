/** @module Lets the shards of a run share the work that concerns all hosts, which would otherwise grow quadratically. */

/**
 * Holds results that depend only on the configuration, its variables and the plan time. One process uses the same cache
 * for all shards and stages of a run.
 */
export type RunCache = Map<RunCacheKey, unknown>;

type RunCacheKey =
  "circuit sequences" | "host problems" | "host values" | "host placements" | "inventory" | "root module";

/** Returns the cached result of `compute`. Without a cache, it always calls `compute`. */
export function oncePerRun<Result>(
  cache: RunCache | undefined,
  key: RunCacheKey,
  compute: () => Result,
): Result {
  if (cache === undefined) return compute();
  return cache.getOrInsertComputed(key, compute) as Result;
}

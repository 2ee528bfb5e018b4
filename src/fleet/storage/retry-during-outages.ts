/** @module Lets requests for objects wait for a restart of PostgreSQL. The S3 client repeats its own requests. */
import { setTimeout as delay } from "node:timers/promises";
import { isOutageError } from "../../engine/state/backend/pg-session.ts";
import type { ObjectStore } from "./fleet-storage.ts";

/** The time for which one outage is tolerated, and the delay between two attempts, in milliseconds. */
const outageToleranceMs = 120_000;
const retryIntervalMs = 500;

/**
 * Returns a store that repeats its requests while the server is unavailable.
 * @param signal stops the wait, so that the latest error is thrown
 */
export function retryDuringOutages(objects: ObjectStore, signal: AbortSignal | undefined): ObjectStore {
  // The deadline is shared, because a client reads several objects for each shard.
  let deadline: number | undefined;
  async function retry<Result>(request: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        const result = await request();
        deadline = undefined;
        return result;
      } catch (error) {
        if (!isOutageError(error) || signal?.aborted) throw error;
        deadline ??= performance.now() + outageToleranceMs;
        if (performance.now() > deadline) throw error;
        await delay(retryIntervalMs);
      }
    }
  }
  return {
    read: (key) => retry(() => objects.read(key)),
    write: (key, text, expected) => retry(() => objects.write(key, text, expected)),
    list: (prefix) => retry(() => objects.list(prefix)),
    remove: (keys) => retry(() => objects.remove(keys)),
  };
}

/** @module Keeps the result of an expensive refresh for the read that directly follows it (see `FactQuery.reusesRefresh`). */
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";

/** The results of refreshes. A key identifies a query and the object that it has read. */
export interface RecentRefreshes {
  record(session: ReadOnlySession, key: string, found: ReadResult<unknown>): void;
  /** Returns a result that is still valid. Each result is returned only once, so a repeated read queries the host. */
  take(session: ReadOnlySession, key: string): ReadResult<unknown> | undefined;
}

/** The time in milliseconds for which a result stays valid. */
const validMs = 1000;

/**
 * Creates an empty store.
 * @param hasWritten checks whether the run has begun to change any host. A change on one host can affect another, so
 *   it invalidates all results.
 * @param now returns the time in milliseconds
 */
export function createRecentRefreshes(
  hasWritten: () => boolean,
  now: () => number = () => performance.now(),
): RecentRefreshes {
  const results = new Map<
    ReadOnlySession,
    Map<string, { readonly found: ReadResult<unknown>; readonly time: number }>
  >();
  return {
    record(session, key, found) {
      if (found.state === "unreadable" || hasWritten()) return;
      results.getOrInsertComputed(session, () => new Map()).set(key, { found, time: now() });
    },
    take(session, key) {
      if (hasWritten()) results.clear();
      const result = results.get(session)?.get(key);
      results.get(session)?.delete(key);
      return result !== undefined && now() - result.time < validMs ? result.found : undefined;
    },
  };
}

/**
 * @module Excludes the ordinary runs of Conn3x and OpenTofu from a leased state. They take an exclusive advisory lock on
 * the state, and a lease takes the same lock in shared mode. The session of a paused worker therefore keeps ordinary
 * runs out, but does not block the next lease.
 */
import { computeCreationLockId, fnv1 } from "../../../engine/state/backend/pg-backend.ts";
import { getNoticeKeys } from "../../../engine/state/backend/pg-creation-notice.ts";
import type { PgSettings } from "../../../engine/state/backend/pg-settings.ts";
import { formatTableName } from "../../../engine/state/backend/pg-table.ts";

/** The result of {@link RunExclusion.acquisition}. The lock is held if `free` is set and `key` is not null. */
export interface GuardRow {
  readonly key: string | null;
  readonly free: boolean;
  /** The server process of the session. The lock ends with it. */
  readonly pid: number;
}

export interface RunExclusion {
  /** The ID of the lock that an ordinary run holds until the state's row exists. */
  readonly creation: string;
  /** A query that tries to take the lock, and returns a {@link GuardRow}. `$1` must be the workspace. */
  readonly acquisition: string;
  /** Returns an expression that releases the lock if the current session holds it. */
  formatRelease(row: GuardRow): string;
}

/**
 * @param isRoot whether the state is the user's own. Only that state takes the creation lock while it has no row, because
 *   all workspaces share that lock.
 */
export function createRunExclusion(settings: PgSettings, workspace: string, isRoot: boolean): RunExclusion {
  const creation = computeCreationLockId(settings.schema, settings.table);
  const [tableKey, workspaceKey] = getNoticeKeys(Number(creation), fnv1(Buffer.from(workspace)));
  const notice = `${tableKey}, ${workspaceKey}`;
  // The first ordinary run of a workspace holds only the creation lock and its notice, even after it has written the row.
  const firstRun = `SELECT FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ExclusiveLock' AND objsubid = 2
    AND classid = ${tableKey} AND objid = ${workspaceKey} AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;
  return {
    creation,
    acquisition: `SELECT key, pg_backend_pid() AS pid, CASE
        WHEN EXISTS (${firstRun}) THEN false
        WHEN key IS NULL THEN true
        WHEN NOT pg_try_advisory_lock_shared(key) THEN false
        WHEN key = ${creation} THEN pg_try_advisory_lock_shared(${notice}) IS NOT NULL
        ELSE true END AS free
      FROM coalesce((SELECT id FROM ${formatTableName(settings)} WHERE name = $1), ${isRoot ? creation : "NULL"}) AS key`,
    formatRelease({ key, free, pid }) {
      if (key === null || !free) return "NULL";
      const locks = key === creation ? [notice, creation] : [BigInt(key)];
      const calls = locks.map((lock) => `pg_advisory_unlock_shared(${lock})`);
      return `CASE WHEN pg_backend_pid() = ${Number(pid)} THEN ARRAY[${calls.join(", ")}] END`;
    },
  };
}

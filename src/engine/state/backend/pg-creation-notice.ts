/**
 * @module Records which workspace the holder of a table's creation lock is creating. All workspaces share that lock, and
 * the first apply holds it until it ends, so it would otherwise block the existing workspaces (opentofu/opentofu#2218).
 * The notice is an advisory lock with two keys, which cannot conflict with the single-key locks of OpenTofu.
 */
import { requestFailures } from "../state-backend.ts";
import type { PgSession } from "./pg-session.ts";

export interface CreationNotice {
  /** Call this after acquiring the creation lock. */
  announce(): Promise<void>;
  /** Call this before releasing the creation lock. */
  withdraw(): Promise<void>;
  /** Checks whether the holder of the creation lock has announced another workspace. OpenTofu announces nothing. */
  isForOtherWorkspace(): Promise<boolean>;
}

const otherWorkspaceQuery = `SELECT 1 FROM pg_locks
  WHERE locktype = 'advisory' AND granted AND objsubid = 2 AND classid = $1 AND objid <> $2
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;

/** Returns the two keys of a notice. The lower 31 bits of the hashes identify the table and the workspace. */
export const getNoticeKeys = (tableHash: number, workspaceHash: number): readonly string[] =>
  [tableHash, workspaceHash].map((hash) => String(hash & 0x7fffffff));

export function createCreationNotice(
  { query }: PgSession,
  tableHash: number,
  workspaceHash: number,
): CreationNotice {
  const keys = getNoticeKeys(tableHash, workspaceHash);
  return {
    announce: async () =>
      void (await query("SELECT pg_try_advisory_lock($1, $2)", keys, requestFailures.lock)),
    withdraw: async () =>
      void (await query("SELECT pg_advisory_unlock($1, $2)", keys, requestFailures.release)),
    isForOtherWorkspace: async () =>
      (await query(otherWorkspaceQuery, keys, requestFailures.lock)).length > 0,
  };
}

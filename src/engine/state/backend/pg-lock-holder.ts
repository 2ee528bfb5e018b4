/** @module Finds and describes the session that holds a PostgreSQL advisory lock. */
import type { QueryResultRow } from "pg";
import { requestFailures } from "../state-backend.ts";
import type { PgSession } from "./pg-session.ts";
import type { LockConflict } from "./state-server.ts";

/**
 * Returns the session that holds an advisory lock, or undefined if the lock is free. Each column is a string, or null
 * if the database user lacks permission to read it.
 *
 * @param id the lock ID as a decimal number
 */
export async function findLockHolder({ query }: PgSession, id: string): Promise<QueryResultRow | undefined> {
  const statement = `SELECT a.pid::text, a.usename::text AS user, a.application_name AS application, a.client_addr::text AS address, a.backend_start::text AS since
      FROM pg_locks l JOIN pg_stat_activity a ON a.pid = l.pid
      WHERE l.locktype = 'advisory' AND l.granted AND l.objsubid = 1
        AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
        AND ((l.classid::bigint << 32) | l.objid::bigint) = $1`;
  const [row] = await query(statement, [id], requestFailures.lock);
  return row;
}

/**
 * Describes the database session that holds the state lock, for an error message.
 *
 * @param name the display name of the state
 */
export function describeLockHolder(session: QueryResultRow | undefined, name: string): LockConflict {
  if (session === undefined)
    return {
      lines: [`The state at ${name} is locked by another database session.`],
      remedy: "If you are sure that the process is no longer running, terminate its database session.",
    };
  const reported = Object.entries(session).filter(([, value]) => typeof value === "string" && value !== "");
  return {
    lines: [
      "The state is locked by another database session:",
      ...reported.map(([member, value]) => `  ${`${member}:`.padEnd(13)} ${value}`),
    ],
    remedy: `If you are sure that the process is no longer running, terminate its session with SELECT pg_terminate_backend(${session.pid}).`,
  };
}

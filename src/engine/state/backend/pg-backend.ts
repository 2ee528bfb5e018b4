/**
 * @module Stores a state in PostgreSQL. It uses the same table and locks as OpenTofu's `pg` backend, so both engines
 * can share a state. The table has one row per workspace. The state lock is an
 * advisory lock on the row's ID, or on an ID derived from the table name until the row exists.
 * Source: https://opentofu.org/docs/language/settings/backends/pg/
 */
import type { QueryResultRow } from "pg";
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  errorDiagnostic,
} from "../../../diagnostics/diagnostic.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import { requestFailures, type StateBackend } from "../state-backend.ts";
import { listConnectionWarnings } from "./connection-problem.ts";
import { formatCompanionName } from "./pg-companion-table.ts";
import { createCreationNotice } from "./pg-creation-notice.ts";
import { createPgSegmentStore, listJournalWorkspaces } from "./pg-journal.ts";
import { leaseTable, readReservation } from "./pg-lease-table.ts";
import { describeLockHolder, findLockHolder } from "./pg-lock-holder.ts";
import { createPgSession, isMissingTableError, type PgSession } from "./pg-session.ts";
import type { PgSettings } from "./pg-settings.ts";
import { formatTableName, prepareTable, readStateRow } from "./pg-table.ts";
import { describeReservation } from "./reservation.ts";
import { createRemoteBackend, type RemoteLockResult, type StateServer } from "./state-server.ts";

export function createPgBackend(settings: PgSettings, workspace = defaultWorkspace): StateBackend {
  const { identity, name } = describePgState(settings, workspace);
  return createRemoteBackend("pg", identity, createPgServer(settings, workspace, name));
}

/** Returns the string that identifies a workspace's state, and its name in messages. */
export function describePgState(settings: PgSettings, workspace: string) {
  const { host, port, database } = settings.connection;
  const where = `${host}:${port}/${database}`;
  const row = `${settings.schema}.${settings.table}${workspace === defaultWorkspace ? "" : `, workspace ${workspace}`}`;
  return { identity: `${where} ${row}`, name: `postgres://${where} (${row})` };
}

/** Returns the workspaces that have a state or a journal. */
export async function listPgWorkspaces(session: PgSession, settings: PgSettings): Promise<readonly string[]> {
  try {
    const rows = await session.query(
      `SELECT name FROM ${formatTableName(settings)}`,
      [],
      requestFailures.read,
    );
    return [...rows.map((row) => String(row.name)), ...(await listJournalWorkspaces(session, settings))];
  } catch (error) {
    if (isMissingTableError(error)) return [];
    throw error;
  }
}

const checkConnectionSecurity = ({ connection: { host, ssl } }: PgSettings): readonly Diagnostic[] =>
  listConnectionWarnings(
    host,
    ssl === false
      ? "The connection to the database is not encrypted (sslmode=disable)"
      : ssl.rejectUnauthorized === false
        ? "The database's certificate is not verified (sslmode=require)"
        : undefined,
    "Set sslmode=verify-full in the connection string, and add sslrootcert if you use a private certificate authority.",
  );

function createPgServer(settings: PgSettings, workspace: string, name: string): StateServer {
  const table = formatTableName(settings);
  const session = createPgSession(settings.connection, name);
  const { query, close } = session;
  const creation = computeCreationLockId(settings.schema, settings.table);
  const notice = createCreationNotice(session, Number(creation), fnv1(Buffer.from(workspace)));

  const workspaces = { list: () => listPgWorkspaces(session, settings), deleteCurrent };
  return {
    name,
    cautions: checkConnectionSecurity(settings),
    workspace,
    workspaces,
    segments: createPgSegmentStore(session, settings, workspace, name),
    read,
    write,
    lock,
    forceUnlock,
    close,
  };

  async function deleteCurrent(): Promise<void> {
    await query(`DELETE FROM ${table} WHERE name = $1`, [workspace], requestFailures.write);
  }

  async function read(): Promise<Buffer | undefined> {
    try {
      return (await readStateRow(session, settings, workspace))?.content;
    } catch (error) {
      if (isMissingTableError(error)) return undefined;
      throw error;
    }
  }

  async function write(content: Buffer): Promise<void> {
    const statement = `INSERT INTO ${table} AS stored (name, data) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET data = $2 WHERE stored.name = $1`;
    await query(statement, [workspace, content], requestFailures.write);
  }

  async function lock(): Promise<RemoteLockResult> {
    const title = requestFailures.lock;
    await prepareTable(session, settings, title);
    const locking = `SELECT id, pg_try_advisory_lock(id) AS own, CASE WHEN id IS NOT NULL THEN pg_try_advisory_lock($1) END AS creation,
        has_table_privilege(to_regclass($3), 'SELECT') AS leases
      FROM (SELECT (SELECT id FROM ${table} WHERE name = $2)) AS state (id)`;
    const [row] = await query(
      locking,
      [creation, workspace, formatCompanionName(settings, leaseTable)],
      title,
    );
    const result = await completeLock(row!);
    // A sharded run keeps its reservation while it has no session, and therefore no advisory lock.
    const reservation =
      row!.leases === true ? await readReservation(session, settings, workspace) : undefined;
    if (reservation === undefined) return result;
    await result.release?.();
    return { held: describeReservation(reservation) };
  }

  async function completeLock(row: QueryResultRow): Promise<RemoteLockResult> {
    const title = requestFailures.lock;
    if (row.id === null) {
      const [tableLock] = await query("SELECT pg_try_advisory_lock($1) AS own", [creation], title);
      if (tableLock?.own !== true) return held(creation);
      await notice.announce();
      return taken(creation);
    }
    const id = String(row.id);
    // Release the advisory lock that guards the creation of the state row, because the row already exists. If another
    // session holds that lock, it may still be creating the state, unless it has announced another workspace.
    if (row.creation === true) await unlock(creation, title);
    if (row.own === true && (row.creation === true || (await notice.isForOtherWorkspace()))) return taken(id);
    if (row.own === true) await unlock(id, title);
    return held(row.own === true ? creation : id);
  }

  function taken(id: string): RemoteLockResult {
    session.isLocked = true;
    return {
      async release() {
        if (id === creation) await notice.withdraw();
        await unlock(id, requestFailures.release);
        session.isLocked = false;
      },
    };
  }

  async function held(id: string): Promise<RemoteLockResult> {
    return { held: describeLockHolder(await findLockHolder(session, id), name) };
  }

  async function unlock(id: string, title: DiagnosticCodeAndSummary): Promise<void> {
    await query("SELECT pg_advisory_unlock($1)", [id], title);
  }

  async function forceUnlock(): Promise<Diagnostic> {
    const title = requestFailures.forceUnlock;
    const [row] = await query(`SELECT id FROM ${table} WHERE name = $1`, [workspace], title);
    const holder = await findLockHolder(session, row === undefined ? creation : String(row.id));
    return holder === undefined
      ? errorDiagnostic("state-not-locked", "The state is not locked", `${name} has no lock to release.`)
      : errorDiagnostic(
          title.code,
          title.summary,
          `A PostgreSQL lock is released only when the session that holds it ends. Terminate that session with SELECT pg_terminate_backend(${holder.pid}).`,
        );
  }
}

/**
 * Returns the ID of the advisory lock that is used until the state's row has been created. OpenTofu computes the same
 * ID, so the two tools lock each other out.
 * @returns a negative decimal number, which cannot collide with a row ID
 */
export const computeCreationLockId = (schema: string, table: string): string =>
  String(-fnv1(Buffer.from(`${schema}\0${table}`)));

/** Computes the 32-bit FNV-1 hash. Source: IETF draft-eastlake-fnv. */
export function fnv1(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (const byte of bytes) hash = (Math.imul(hash, 0x01000193) ^ byte) >>> 0;
  return hash;
}

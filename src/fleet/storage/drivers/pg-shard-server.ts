/**
 * @module Stores a sharded configuration in PostgreSQL. Taking, renewing and releasing a lease take one statement each.
 * They have a connection of their own, so that a renewal never waits for the upload of another shard's state.
 */
import { randomUUID } from "node:crypto";
import { describePgState, listPgWorkspaces } from "../../../engine/state/backend/pg-backend.ts";
import { formatCompanionName } from "../../../engine/state/backend/pg-companion-table.ts";
import { journalTable } from "../../../engine/state/backend/pg-journal.ts";
import { leaseTable, readReservation } from "../../../engine/state/backend/pg-lease-table.ts";
import { describeLockHolder, findLockHolder } from "../../../engine/state/backend/pg-lock-holder.ts";
import { createPgSession } from "../../../engine/state/backend/pg-session.ts";
import type { PgSettings } from "../../../engine/state/backend/pg-settings.ts";
import { describeReservation } from "../../../engine/state/backend/reservation.ts";
import { requestFailures } from "../../../engine/state/state-backend.ts";
import { createPgObjects, objectTable } from "./pg-objects.ts";
import { createMissingTables, createPgPool, ignoreMissingTables, waitOutOutages } from "./pg-pool.ts";
import { createRunExclusion, type GuardRow, type RunExclusion } from "./pg-run-exclusion.ts";
import { createPgShardState } from "./pg-shard-state.ts";
import type { LeaseClaim, ShardLayout, ShardServer } from "./shard-driver.ts";

const tables = [journalTable, leaseTable, objectTable];

/** Tokens are at least the time in milliseconds, so that hosts still accept them after a restore from a backup. */
const minToken = "(extract(epoch FROM clock_timestamp()) * 1000)::bigint";

const formatExpiry = ({ duration }: LeaseClaim): string =>
  `clock_timestamp() + ${Math.ceil(duration)} * interval '1 millisecond'`;

/** Creates the server's client without connecting. */
export function createPgShardServer(settings: PgSettings, layout: ShardLayout): ShardServer {
  const { name } = describePgState(settings, layout.workspace);
  const leases = formatCompanionName(settings, leaseTable);
  const pool = createPgPool(settings, name);
  const access = { reader: ignoreMissingTables(pool), writer: createMissingTables(pool, settings, tables) };
  const control = createMissingTables(createPgSession(settings.connection, name, true), settings, tables);

  let isClosed = false;

  const tryAcquire: ShardServer["tryAcquire"] = async (shard, claim, info) => {
    const workspace = layout.getStateWorkspace(shard);
    const guard = createRunExclusion(settings, workspace, workspace === layout.workspace);
    const holder = randomUUID();
    // The own holder is accepted, because the session repeats a statement whose response was lost.
    const statement = `WITH guard AS (${guard.acquisition}), taken AS (
        INSERT INTO ${leases} AS lease (workspace, fleet, shard, scope, token, run, info, holder, expires)
        SELECT $1, $2, $3, $6, ${minToken}, $4, $5, $6, ${formatExpiry(claim)} FROM guard
          WHERE free AND (NOT $7 OR EXISTS (SELECT FROM ${leases} WHERE workspace = $1))
        ON CONFLICT (workspace) DO UPDATE SET token = greatest(lease.token + 1, excluded.token), fleet = $2, shard = $3,
          run = $4, info = coalesce(lease.info, $5), holder = $6, expires = excluded.expires
        WHERE CASE WHEN lease.run IS NULL THEN NOT $7
          ELSE lease.run = $4 AND (lease.holder IS NULL OR lease.holder = $6 OR lease.expires <= clock_timestamp()) END
        RETURNING token, scope
      ) SELECT * FROM guard LEFT JOIN taken ON true`;
    const values = [
      workspace,
      layout.workspace,
      shard,
      claim.run,
      JSON.stringify(info),
      holder,
      String(claim.resume),
    ];
    const start = performance.now();
    const [row] = await control.query(statement, values, requestFailures.lock);
    const { token, scope, ...lock } = row as GuardRow & { token: string | null; scope: string };
    if (token === null) return explainRefusal(workspace, claim, guard, lock);
    const { isValid, ...controls } = controlLease(workspace, token, { ...claim, start }, guard, lock);
    // If a short outage ended the attempt, the results of its running commands would be lost.
    const patient = {
      reader: waitOutOutages(access.reader, isValid, claim.duration),
      writer: waitOutOutages(access.writer, isValid, claim.duration),
    };
    return {
      kind: "granted",
      token: Number(token),
      scope,
      start,
      state: createPgShardState(patient, settings, workspace, { token, onTakeover: claim.onTakeover }),
      ...controls,
    };
  };

  async function explainRefusal(
    workspace: string,
    claim: LeaseClaim,
    guard: RunExclusion,
    lock: GuardRow,
  ): ReturnType<ShardServer["tryAcquire"]> {
    await control.query(`SELECT ${guard.formatRelease(lock)}`, [], requestFailures.lock);
    const reservation = await readReservation(control, settings, workspace);
    const isReserved = reservation?.run === claim.run;
    if (claim.resume && !isReserved) return { kind: "unreserved" };
    if (reservation !== undefined && !isReserved)
      return { kind: "locked", conflict: describeReservation(reservation), isReserved };
    if (lock.free) return { kind: "busy" };
    const session =
      (await findLockHolder(control, lock.key ?? guard.creation)) ??
      (await findLockHolder(control, guard.creation));
    const conflict = describeLockHolder(session, describePgState(settings, workspace).name);
    return { kind: "locked", conflict, isReserved };
  }

  function controlLease(
    workspace: string,
    token: string,
    claim: LeaseClaim & { readonly start: number },
    guard: RunExclusion,
    first: GuardRow,
  ) {
    const isHeld = "workspace = $1 AND token = $2 AND holder IS NOT NULL";
    let lock = first;
    let renewedAt = claim.start;
    return {
      isValid: (): boolean => !isClosed && performance.now() < renewedAt + claim.duration,
      async renew(): Promise<boolean> {
        const start = performance.now();
        const statement = `UPDATE ${leases} SET expires = ${formatExpiry(claim)} WHERE ${isHeld} RETURNING pg_backend_pid() AS pid`;
        const [row] = await control.query(statement, [workspace, token], requestFailures.lock);
        if (row === undefined) return false;
        renewedAt = start;
        // The lock is missing after a reconnection, and if the state had no row. If OpenTofu has taken it in the
        // meantime, the next renewal tries again, and the condition of the write protects the state.
        if (row.pid !== lock.pid || lock.key === null || !lock.free)
          lock = (await control.query(guard.acquisition, [workspace], requestFailures.lock))[0] as GuardRow;
        return true;
      },
      async release(reservation: "keep" | "end"): Promise<void> {
        const ending = reservation === "end" ? ", run = NULL, info = NULL" : "";
        const statement = `WITH released AS (UPDATE ${leases} SET holder = NULL${ending} WHERE ${isHeld}) SELECT ${guard.formatRelease(lock)}`;
        await control.query(statement, [workspace, token], requestFailures.release);
        lock = { ...lock, free: false };
      },
    };
  }

  return {
    name,
    objects: createPgObjects(access, settings, layout.workspace),
    listWorkspaces: () => listPgWorkspaces(pool, settings),
    openState: (shard) => createPgShardState(access, settings, layout.getStateWorkspace(shard)),
    tryAcquire,
    async releaseReservations(run, shard) {
      const statement = `UPDATE ${leases} SET run = NULL, info = NULL, holder = NULL
        WHERE fleet = $1 AND run = $2 AND shard = coalesce($3, shard) RETURNING shard`;
      const values = [layout.workspace, run, shard ?? null];
      return (await access.reader.query(statement, values, requestFailures.release)).map((row) => row.shard);
    },
    async close() {
      isClosed = true;
      await Promise.all([pool.close(), control.close()]);
    },
  };
}

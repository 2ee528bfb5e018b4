/** @module The table of leases. Ordinary runs read it too, because they must respect reservations. */

import { parseLockInfo } from "../lock-info.ts";
import { requestFailures } from "../state-backend.ts";
import { type CompanionTable, formatCompanionName } from "./pg-companion-table.ts";
import type { PgSession } from "./pg-session.ts";
import type { PgSettings } from "./pg-settings.ts";
import type { Reservation } from "./reservation.ts";

/**
 * One row per shard, by the workspace of its state. `fleet` is the user's workspace. `run` and `info` are null unless the
 * shard is reserved, and `holder` is null unless it is leased. Rows are never deleted, so that tokens only increase.
 */
export const leaseTable: CompanionTable = {
  suffix: "leases",
  columns:
    "workspace text PRIMARY KEY, fleet text NOT NULL, shard text NOT NULL, scope text NOT NULL, token bigint NOT NULL, run text, info text, holder text, expires timestamptz",
  privileges: "SELECT, INSERT, UPDATE",
};

/** Returns the reservation of a workspace's state, if it has one. The table must exist. */
export async function readReservation(
  { query }: PgSession,
  settings: PgSettings,
  workspace: string,
): Promise<Reservation | undefined> {
  const statement = `SELECT shard, run, info FROM ${formatCompanionName(settings, leaseTable)} WHERE workspace = $1 AND run IS NOT NULL`;
  const [row] = await query(statement, [workspace], requestFailures.lock);
  return row && { shard: row.shard, run: row.run, info: parseLockInfo(row.info) };
}

/**
 * @module Reads and writes the state and the journal of a shard in PostgreSQL. Each write checks the fencing token in
 * the same statement, and locks the lease's row until it commits. A takeover therefore waits for a write in progress.
 */
import { describePgState } from "../../../engine/state/backend/pg-backend.ts";
import { formatCompanionName } from "../../../engine/state/backend/pg-companion-table.ts";
import { createPgSegmentStore, formatArray, journalTable } from "../../../engine/state/backend/pg-journal.ts";
import { leaseTable } from "../../../engine/state/backend/pg-lease-table.ts";
import type { PgValue } from "../../../engine/state/backend/pg-session.ts";
import type { PgSettings } from "../../../engine/state/backend/pg-settings.ts";
import { formatTableName, readStateRow } from "../../../engine/state/backend/pg-table.ts";
import { createFencedError, createModifiedError } from "../../../engine/state/backend/reservation.ts";
import { requestFailures } from "../../../engine/state/state-backend.ts";
import type { PgAccess } from "./pg-objects.ts";
import type { ShardState } from "./shard-driver.ts";

/** @param lease the lease under which the state is written. Without one, every write fails. */
export function createPgShardState(
  { reader, writer }: PgAccess,
  settings: PgSettings,
  workspace: string,
  lease?: { readonly token: string; onTakeover(): void },
): ShardState {
  const { name } = describePgState(settings, workspace);
  const states = formatTableName(settings);
  const journal = formatCompanionName(settings, journalTable);
  /** The ID of the transaction that wrote the state, null if there is no state, or undefined before the first read. */
  let version: string | null | undefined;

  /** Runs a statement that selects from `lease` and returns one column. Its own parameters start at `$3`. */
  async function writeFenced(change: string, ...values: readonly PgValue[]): Promise<string | null> {
    if (lease === undefined) throw createFencedError(name);
    const statement = `WITH lease AS (
        SELECT FROM ${formatCompanionName(settings, leaseTable)} WHERE workspace = $1 AND token = $2 AND holder IS NOT NULL FOR SHARE
      ), change AS (${change})
      SELECT (SELECT * FROM change LIMIT 1) AS result FROM lease`;
    const [row] = await writer.query(statement, [workspace, lease.token, ...values], requestFailures.write);
    if (row !== undefined) return row.result;
    lease.onTakeover();
    throw createFencedError(name);
  }

  async function read(): Promise<Buffer | undefined> {
    const row = await readStateRow(reader, settings, workspace);
    version = row?.version ?? null;
    return row?.content;
  }

  const segments = createPgSegmentStore(reader, settings, workspace, name);
  return {
    name,
    read,
    async write(content) {
      if (version === undefined) await read();
      // Equal data is accepted, because the session repeats a statement whose response was lost.
      const written = await writeFenced(
        `INSERT INTO ${states} AS stored (name, data) SELECT $1, $3::text FROM lease
          ON CONFLICT (name) DO UPDATE SET data = excluded.data WHERE stored.xmin::text = $4 OR stored.data = excluded.data
          RETURNING xmin::text`,
        content,
        version ?? null,
      );
      if (written === null) throw createModifiedError(name);
      version = written;
    },
    async delete() {
      await writeFenced(`DELETE FROM ${states} USING lease WHERE name = $1 RETURNING 1`);
      version = null;
    },
    segments: {
      ...segments,
      async write(segment, text) {
        await writeFenced(
          `INSERT INTO ${journal} (workspace, segment, lines) SELECT $1, $3, $4 FROM lease ON CONFLICT DO NOTHING RETURNING 1`,
          segment,
          text,
        );
      },
      async delete(names) {
        await writeFenced(
          `DELETE FROM ${journal} USING lease WHERE workspace = $1 AND segment = ANY($3) RETURNING 1`,
          formatArray(names),
        );
      },
    },
  };
}

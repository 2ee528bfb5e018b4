/**
 * @module Stores a history in PostgreSQL, in a table next to the state table. The store has its own connection, so a
 * failure cannot release the state lock.
 */
import { createPgSession, isMissingTableError } from "../state/backend/pg-session.ts";
import type { PgSettings } from "../state/backend/pg-settings.ts";
import { formatTableName } from "../state/backend/pg-table.ts";
import { type HistoryStore, historyFailures } from "./history-store.ts";

const { read: readFailure, write: writeFailure } = historyFailures;

/** The longest time to wait for a connection, in milliseconds. A pending connection keeps the process alive. */
const maxConnectTimeout = 10_000;

/** Creates a store in the table `TABLE_history`. The first write creates it, unless `skip_table_creation` is set. */
export function createPgStore(settings: PgSettings, workspace: string): HistoryStore {
  const { connection, schema, skips } = settings;
  const tableName = `${settings.table}_history`;
  const table = formatTableName({ ...settings, table: tableName });
  const name = `postgres://${connection.host}:${connection.port}/${connection.database} (${schema}.${tableName})`;
  const connectTimeout = Math.min(connection.connectTimeout, maxConnectTimeout);
  const { query, close } = createPgSession({ ...connection, connectTimeout }, name);
  const select = (statement: string, ...values: readonly string[]) =>
    query(statement, [workspace, ...values], readFailure).catch((error: unknown) => {
      if (isMissingTableError(error)) return [];
      throw error;
    });
  return {
    name,
    async list() {
      const rows = await select(`SELECT DISTINCT run FROM ${table} WHERE workspace = $1`);
      return rows.map(({ run }) => String(run));
    },
    async read(key, part) {
      const statement = `SELECT data FROM ${table} WHERE workspace = $1 AND run = $2 AND part = $3`;
      const [row] = await select(statement, key, part);
      return typeof row?.data === "string" ? row.data : undefined;
    },
    async write(key, part, text) {
      const statement = `INSERT INTO ${table} (workspace, run, part, data) VALUES ($1, $2, $3, $4) ON CONFLICT (workspace, run, part) DO UPDATE SET data = $4`;
      const insert = () => query(statement, [workspace, key, part, text], writeFailure);
      await insert().catch(async (error: unknown) => {
        if (skips.table || !isMissingTableError(error)) throw error;
        const columns = "workspace text, run text, part text, data text, PRIMARY KEY (workspace, run, part)";
        await query(`CREATE TABLE IF NOT EXISTS ${table} (${columns})`, [], writeFailure);
        await insert();
      });
    },
    async remove(keys) {
      const statement = `DELETE FROM ${table} WHERE workspace = $1 AND run = ANY (string_to_array($2, ' '))`;
      await query(statement, [workspace, keys.join(" ")], writeFailure);
    },
    close,
  };
}

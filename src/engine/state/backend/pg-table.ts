/**
 * @module Creates and reads the state table of OpenTofu's `pg` backend.
 * Source: https://opentofu.org/docs/language/settings/backends/pg/
 */
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { requestFailures } from "../state-backend.ts";
import type { PgSession } from "./pg-session.ts";
import type { PgSettings } from "./pg-settings.ts";

/** Returns the quoted table name for SQL statements: `"schema"."table"`. */
export const formatTableName = ({ schema, table }: PgSettings): string =>
  `${quoteIdentifier(schema)}.${quoteIdentifier(table)}`;

/**
 * The sequence for row IDs. All schemas share it, because the IDs are used for advisory locks, which are database-wide.
 */
const sequence = "public.global_states_id_seq";

/**
 * Creates the schema, the table and the index if they are missing, unless a `skip_*_creation` setting prevents it.
 *
 * @param title the code and summary of the error if a statement fails
 * @throws BackendError
 */
export async function prepareTable(
  { query }: PgSession,
  settings: PgSettings,
  title: DiagnosticCodeAndSummary,
): Promise<void> {
  const { skips, schema, index } = settings;
  const table = formatTableName(settings);
  if (!skips.schema) {
    // Check first, because a user without permission to create schemas may still use an existing schema.
    const existing = "SELECT 1 FROM information_schema.schemata WHERE schema_name = $1";
    const found = await query(existing, [schema], title);
    if (found.length === 0) await query(`CREATE SCHEMA IF NOT EXISTS ${quoteIdentifier(schema)}`, [], title);
  }
  if (!skips.table) {
    await query(`CREATE SEQUENCE IF NOT EXISTS ${sequence} AS bigint`, [], title);
    const columns = `id bigint NOT NULL DEFAULT nextval('${sequence}') PRIMARY KEY, name text UNIQUE, data text`;
    await query(`CREATE TABLE IF NOT EXISTS ${table} (${columns})`, [], title);
  }
  if (!skips.index)
    await query(`CREATE UNIQUE INDEX IF NOT EXISTS ${quoteIdentifier(index)} ON ${table} (name)`, [], title);
}

/** The length in characters of the pieces in which a state is read, because the client converts each value to a string. */
const pieceLength = 2 ** 26;

/**
 * Returns the state of a workspace and the ID of the transaction that wrote it, or undefined if it has no row.
 *
 * @throws BackendError
 */
export async function readStateRow(
  { query }: Pick<PgSession, "query">,
  settings: PgSettings,
  workspace: string,
): Promise<{ readonly content: Buffer; readonly version: string } | undefined> {
  const statement = `SELECT state.xmin::text AS version, start, substr(data, start, ${pieceLength}) AS piece
    FROM ${formatTableName(settings)} AS state, generate_series(1, greatest(octet_length(data), 1), ${pieceLength}) AS start
    WHERE name = $1`;
  const rows = await query(statement, [workspace], requestFailures.read);
  const pieces = rows.toSorted((a, b) => a.start - b.start).map(({ piece }) => Buffer.from(piece ?? ""));
  return rows[0] && { content: Buffer.concat(pieces), version: rows[0].version };
}

const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

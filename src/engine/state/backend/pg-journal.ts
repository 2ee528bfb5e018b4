/**
 * @module Stores journal segments in a table next to the state table. OpenTofu reads only the state table. The
 * statements use the session that holds the state lock, so they fail once the lock is lost.
 */
import { createHash } from "node:crypto";
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { JournalAccessError, type SegmentStore } from "../journal/segment-store.ts";
import { requestFailures } from "../state-backend.ts";
import { getSqlState, isMissingTableError, type PgSession } from "./pg-session.ts";
import type { PgSettings } from "./pg-settings.ts";
import { formatTableName } from "./pg-table.ts";

const columns = "workspace text, segment text, lines text NOT NULL, PRIMARY KEY (workspace, segment)";

/** The number of segments that one statement reads, which keeps a response below the session's size limit. */
const segmentsPerQuery = 100;

/** Lists the roles that can read the state table, and whether they can also update it. Grantee 0 is `PUBLIC`. */
const granteesQuery = `SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role,
    bool_or(privilege_type = 'UPDATE') AS writes
  FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
  WHERE oid = $1::regclass GROUP BY grantee HAVING bool_or(privilege_type = 'SELECT')`;

const rowSecurityQuery = "SELECT 1 FROM pg_class WHERE oid = $1::regclass AND relrowsecurity";

/** Returns the name of the journal's table. PostgreSQL would truncate a name of more than 63 bytes. */
function getJournalTable(stateTable: string): string {
  const name = `${stateTable}_conn3x_journal`;
  if (Buffer.byteLength(name) <= 63) return name;
  return `conn3x_journal_${createHash("sha256").update(stateTable).digest("hex").slice(0, 16)}`;
}

/** Returns the workspaces that have a journal. A missing or inaccessible table counts as empty. */
export async function listJournalWorkspaces({ query }: PgSession, settings: PgSettings): Promise<string[]> {
  try {
    const statement = `SELECT DISTINCT workspace FROM ${formatJournalTable(settings)}`;
    return (await query(statement, [], requestFailures.read)).map(({ workspace }) => String(workspace));
  } catch (error) {
    if (isMissingTableError(error) || isDenial(error)) return [];
    throw error;
  }
}

const formatJournalTable = (settings: PgSettings): string =>
  formatTableName({ ...settings, table: getJournalTable(settings.table) });

const isDenial = (error: unknown): boolean => getSqlState(error) === "42501";

/** @param stateName the display name of the state */
export function createPgSegmentStore(
  { query }: PgSession,
  settings: PgSettings,
  workspace: string,
  stateName: string,
): SegmentStore {
  const table = formatJournalTable(settings);
  const creation = `CREATE TABLE IF NOT EXISTS ${table} (${columns})`;
  const name = `the journal of ${stateName}`;
  return { name, list, read, write, delete: deleteSegments };

  async function list(): Promise<readonly string[]> {
    try {
      const rows = await run(`SELECT segment FROM ${table} WHERE workspace = $1`, [], requestFailures.read);
      return rows.map(({ segment }) => String(segment));
    } catch (error) {
      if (isMissingTableError(error)) return [];
      throw error;
    }
  }

  async function read(names: readonly string[]): Promise<readonly (string | undefined)[]> {
    const statement = `SELECT segment, lines FROM ${table} WHERE workspace = $1 AND segment = ANY($2)`;
    const texts = new Map<string, string>();
    for (let i = 0; i < names.length; i += segmentsPerQuery) {
      const rows = await run(
        statement,
        [formatArray(names.slice(i, i + segmentsPerQuery))],
        requestFailures.read,
      );
      for (const { segment, lines } of rows) texts.set(segment, String(lines));
    }
    return names.map((segment) => texts.get(segment));
  }

  async function write(segment: string, text: string): Promise<void> {
    const statement = `INSERT INTO ${table} (workspace, segment, lines) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`;
    try {
      await run(statement, [segment, text], requestFailures.write);
    } catch (error) {
      if (!isMissingTableError(error)) throw error;
      await createTable();
      await run(statement, [segment, text], requestFailures.write);
    }
  }

  async function deleteSegments(names: readonly string[]): Promise<void> {
    const statement = `DELETE FROM ${table} WHERE workspace = $1 AND segment = ANY($2)`;
    await run(statement, [formatArray(names)], requestFailures.write).catch((error: unknown) => {
      if (!isMissingTableError(error)) throw error;
    });
  }

  /** Creates the table, and gives the roles that share the state the same access to its journal. */
  async function createTable(): Promise<void> {
    const title = requestFailures.write;
    if (settings.skips.table)
      throw createAccessError(title, "Its table does not exist, and skip_table_creation is set.");
    const stateTable = [formatTableName(settings)];
    // A role that a policy limits to one workspace could otherwise read and forge the journals of the others.
    if ((await query(rowSecurityQuery, stateTable, title)).length > 0)
      throw createAccessError(
        title,
        'Its table does not exist, and the state table uses row-level security. The new table will need equivalent policies for its column "workspace".',
      );
    const grants = (await query(granteesQuery, stateTable, title)).map(
      ({ role, writes }) => `GRANT ${writes ? "SELECT, INSERT, DELETE" : "SELECT"} ON ${table} TO ${role}`,
    );
    try {
      // The statements of one query form a transaction.
      await query([creation, ...grants].join("; "), [], title);
    } catch (error) {
      // A run in another workspace has created the table at the same moment.
      if (!/^(?:23505|42P07|42710)$/.test(getSqlState(error))) throw convertDenial(error, title);
    }
  }

  function run(statement: string, values: readonly string[], title: DiagnosticCodeAndSummary) {
    return query(statement, [workspace, ...values], title).catch((error: unknown) => {
      throw convertDenial(error, title);
    });
  }

  function convertDenial(error: unknown, title: DiagnosticCodeAndSummary): unknown {
    return isDenial(error) ? createAccessError(title, (error as Error).message) : error;
  }

  function createAccessError(title: DiagnosticCodeAndSummary, reason: string): JournalAccessError {
    const grant = `GRANT SELECT, INSERT, DELETE ON ${table} TO ROLE`;
    const advice = `To store the journal in the database, run these statements as the owner of the schema, for each role that writes the state:\n    ${creation};\n    ${grant};`;
    return new JournalAccessError(title, `${reason} ${advice}`);
  }
}

/** Formats segment names, which need no quoting, as an array literal. */
const formatArray = (names: readonly string[]): string => `{${names.join(",")}}`;

/** @module Names and creates the tables that Conn3x keeps next to the state table. OpenTofu ignores them. */

import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { computeShortHash } from "../../../values/sha256.ts";
import { getSqlState, type PgSession } from "./pg-session.ts";
import type { PgSettings } from "./pg-settings.ts";
import { formatTableName } from "./pg-table.ts";

export interface CompanionTable {
  /** The end of the table's name, which is `STATES_conn3x_SUFFIX`. */
  readonly suffix: string;
  /** The column definitions. They include the column `workspace`. */
  readonly columns: string;
  /** The privileges of a role that writes the state. */
  readonly privileges: string;
}

/** Lists the roles that can read the state table, and whether they can also update it. Grantee 0 is `PUBLIC`. */
const granteesQuery = `SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role,
    bool_or(privilege_type = 'UPDATE') AS writes
  FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
  WHERE oid = $1::regclass GROUP BY grantee HAVING bool_or(privilege_type = 'SELECT')`;

const rowSecurityQuery = "SELECT 1 FROM pg_class WHERE oid = $1::regclass AND relrowsecurity";

/** Returns the quoted name for SQL statements. PostgreSQL would truncate a name of more than 63 bytes. */
export function formatCompanionName(settings: PgSettings, { suffix }: CompanionTable): string {
  const name = `${settings.table}_conn3x_${suffix}`;
  if (Buffer.byteLength(name) <= 63) return formatTableName({ ...settings, table: name });
  const hash = computeShortHash(settings.table);
  return formatTableName({ ...settings, table: `conn3x_${suffix}_${hash}` });
}

/** Returns the statements with which an administrator sets up a table. Each is on a new, indented line. */
export function formatSetupStatements(settings: PgSettings, table: CompanionTable): string {
  const name = formatCompanionName(settings, table);
  return `\n    CREATE TABLE IF NOT EXISTS ${name} (${table.columns});\n    GRANT ${table.privileges} ON ${name} TO ROLE;`;
}

/** Checks whether a statement failed because a privilege is missing. */
export const isDenial = (error: unknown): boolean => getSqlState(error) === "42501";

/** Checks whether a statement failed because another session has created the same object at the same moment. */
export const isConcurrentCreation = (error: unknown): boolean =>
  /^(?:23505|42P06|42P07|42710)$/.test(getSqlState(error));

/**
 * Creates a table, and gives the roles that share the state the same access to it.
 *
 * @returns the reason if an administrator has to create the table
 * @throws BackendError
 */
export async function createCompanionTable(
  { query }: PgSession,
  settings: PgSettings,
  table: CompanionTable,
  title: DiagnosticCodeAndSummary,
): Promise<string | undefined> {
  if (settings.skips.table) return "Its table does not exist, and skip_table_creation is set.";
  const stateTable = [formatTableName(settings)];
  // A role that a policy limits to one workspace could otherwise read and forge the rows of the others.
  if ((await query(rowSecurityQuery, stateTable, title)).length > 0)
    return 'Its table does not exist, and the state table uses row-level security. The new table will need equivalent policies for its column "workspace".';
  const name = formatCompanionName(settings, table);
  const grants = (await query(granteesQuery, stateTable, title)).map(
    ({ role, writes }) => `GRANT ${writes ? table.privileges : "SELECT"} ON ${name} TO ${role}`,
  );
  try {
    // The statements of one query form a transaction, so only the session that creates the table changes its privileges.
    await query([`CREATE TABLE ${name} (${table.columns})`, ...grants].join("; "), [], title);
  } catch (error) {
    if (isDenial(error)) return (error as Error).message;
    if (!isConcurrentCreation(error)) throw error;
  }
  return undefined;
}

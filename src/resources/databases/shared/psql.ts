/** @module Connects to PostgreSQL through psql(1), quotes SQL values, and builds queries that return JSON rows. */

import { lines, type Plain, ResponseError, raw, runAsUser, script } from "../../framework/index.ts";
import { defineSqlQuery, requireServerSocket, type SqlScriptBuilder } from "./client.ts";
import {
  type DatabaseConnectionSettings,
  type DatabaseServerIdentity,
  loginSettings,
  nameValidator,
} from "./settings.ts";

export const postgresqlLogin = loginSettings({
  host: "The address of the database server as seen from the host, or the directory that contains its Unix socket. Defaults to the local socket.",
  user: "The role to log in as. If omitted in a step that runs as root, `psql` runs as the operating system user `postgres`. Otherwise, it runs as the effective user.",
});

/**
 * Validates a PostgreSQL identifier. The server silently truncates names to 63 bytes (NAMEDATALEN), so a longer name
 * would never be found again.
 */
export const validateIdentifier = nameValidator(63);

export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Quotes a string as an SQL escape string literal, which does not depend on `standard_conforming_strings`. */
export const quoteLiteral = (text: string): string => `E'${text.replace(/['\\]/g, "$&$&")}'`;

/**
 * Returns the psql `\connect` command for a database. The name is always wrapped in a connection string, because psql
 * would otherwise parse a name that contains `=` as connection options.
 */
export const buildConnectCommand = (database: string): string =>
  `\\connect -reuse-previous=on ${quoteIdentifier(`dbname='${database.replace(/['\\]/g, "\\$&")}'`)}`;

/**
 * Wraps a query so that it runs in the given database. The query is skipped if the database does not exist or does not
 * accept connections.
 */
export const runInDatabase = (database: string, query: string): string =>
  `SELECT EXISTS (SELECT FROM pg_database WHERE datname = ${quoteLiteral(database)} AND datallowconn AND datconnlimit <> -2) AS connectable \\gset
\\if :connectable
${buildConnectCommand(database)}
${query}
\\endif`;

/** Wraps statements in a transaction. An empty list stays empty. */
export const inTransaction = (statements: readonly string[]): readonly string[] =>
  statements.length === 0 ? [] : ["BEGIN;", ...statements, "COMMIT;"];

/**
 * Returns the lock key that serialises PostgreSQL changes on a host. Concurrent changes to one catalogue row would fail
 * with "tuple concurrently updated".
 */
export const postgresqlLock = (): string => "postgresql";

export const psql: SqlScriptBuilder = (login, sql, purpose) => {
  const variables = Object.entries({
    PGHOST: login.login_host,
    PGPORT: login.login_port,
    PGUSER: login.login_user,
    PGPASSWORD: login.login_password,
    PGCONNECT_TIMEOUT: 10,
    PGCLIENTENCODING: "UTF8",
    // A fixed search_path prevents a database's owner from making a superuser run the owner's functions
    // (CVE-2018-1058).
    PGOPTIONS: `-c search_path=pg_catalog -c ${purpose === "read" ? "statement_timeout=20s" : "lock_timeout=60s"}`,
  }).flatMap(([name, value = null]) => (value === null ? [] : script`export ${`${name}=${value}`}`));
  // libpq accepts a list of hosts, and treats each absolute path as the directory of a socket.
  const sockets = (login.login_host ?? "")
    .split(",")
    .filter((host) => host.startsWith("/"))
    .map((directory) => `${directory}/.s.PGSQL.${login.login_port ?? 5432}`);
  return script`(
command -v psql >/dev/null 2>&1 || { echo 'psql is not installed. Install PostgreSQL in an earlier step' >&2; exit 127; }
${lines([...sockets.map((socket) => requireServerSocket(socket, "postgres")), ...variables])}
c3x_sql=${sql}
${login.login_user === null ? asPostgresIfRoot : asEffectiveUser}
)`;
};

// Identify the server by its start time and port. PostgreSQL's system identifier is not unique, because replicas and
// restored backups share it.
psql.serverQuery =
  "SELECT jsonb_build_array(extract(epoch FROM pg_postmaster_start_time()), current_setting('port'));";

const client = "psql -XqAtw -v ON_ERROR_STOP=1 -d postgres";
const input = script`printf '%s\n' "$c3x_sql"`;
const asEffectiveUser = script`${input} | ${raw(client)}`;

/**
 * A script that runs psql as the OS user `postgres` when running as root, and as the current user otherwise. `[ -O / ]`
 * detects root without spawning a process.
 */
const asPostgresIfRoot = script`if [ -O / ]; then ${runAsUser({ user: "postgres", command: `exec ${client}`, input })}
else ${asEffectiveUser}; fi`;

export interface PostgresqlServerFacts extends DatabaseServerIdentity {
  /** The name of the PostgreSQL role that Conn3x is connected as. */
  readonly self: string;
  /** Whether that role is a superuser, to which connection limits do not apply. */
  readonly isSuperuser: boolean;
  /** Whether the server replays the changes of a primary, and is therefore read-only. */
  readonly isStandby?: boolean;
  /** The version of the server as a number, such as 150004 for 15.4. */
  readonly version: number;
  readonly roles: readonly string[];
  readonly databases: readonly string[];
}

/**
 * Returns a query that selects a JSON object for each row.
 *
 * @param members the SQL expression for each property of the object
 */
export const selectJson = (members: Readonly<Record<string, string>>, from = ""): string =>
  `SELECT ${jsonObject(members)} ${from};`;

export const jsonObject = (members: Readonly<Record<string, string>>): string =>
  `jsonb_build_object(${Object.entries(members)
    .map(([name, sql]) => `'${name}', ${sql}`)
    .join(", ")})`;

/**
 * Defines the query that reads PostgreSQL roles, databases or grants. The `each` callback returns the SQL for one
 * resource and must use {@link selectJson}. Its result is merged with the server's lists of roles and databases.
 */
export const postgresqlFacts = <
  F extends PostgresqlServerFacts,
  Q extends DatabaseConnectionSettings & Plain,
  O,
>(
  subject: (settings: O) => Q | null,
  each: (subject: Q) => string,
) =>
  defineSqlQuery(psql, {
    subject,
    common: selectJson({
      self: "session_user",
      isSuperuser: "(SELECT rolsuper FROM pg_roles WHERE rolname = session_user)",
      isStandby: "pg_is_in_recovery()",
      version: "current_setting('server_version_num')::int",
      roles: "ARRAY(SELECT rolname FROM pg_roles)",
      databases: "ARRAY(SELECT datname FROM pg_database)",
    }),
    parseCommon: mergeJsonRows,
    each,
    parse: (rows, server) => ({ ...server, ...mergeJsonRows(rows) }) as F,
  });

function mergeJsonRows(rows: readonly string[]): object {
  try {
    return Object.assign({}, ...rows.map((row) => JSON.parse(row)));
  } catch (cause) {
    throw new ResponseError("could not be read: psql returned unexpected output", { cause });
  }
}

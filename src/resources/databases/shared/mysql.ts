/**
 * @module Connects to MySQL 5.7+ and MariaDB 10.4+ through their command-line client, quotes SQL values, and parses
 * result rows.
 */

import { raw, script, string } from "../../framework/index.ts";
import type { SqlScriptBuilder } from "./client.ts";
import { requireServerSocket } from "./client.ts";
import { loginSettings, nameValidator } from "./settings.ts";

export const mysqlLogin = loginSettings({
  host: "The address of the database server as seen from the host, or the path of its Unix socket. Defaults to the local socket.",
  user: "The database account to log in as. Defaults to the account in `~/.my.cnf` on the host, or else to the name of the effective user.",
});

export const quoteIdentifier = (name: string): string => `\`${name.replaceAll("`", "``")}\``;

export const quoteLiteral = (text: string): string => `'${text.replace(/['\\]/g, "$&$&")}'`;

/**
 * Returns a validator that rejects names that MySQL would treat as a different name. The grant tables drop trailing
 * spaces, so `"mysql "` would refer to the `mysql` database, and `" "` to any user or host. `#mysql50#mysql` also
 * refers to the `mysql` database (MySQL manual, "Mapping of Identifiers to File Names").
 *
 * @param bytes the maximum length of the name
 */
export const mysqlNameValidator =
  (bytes: number) =>
  (name: string): string | undefined => {
    if (name.endsWith(" ")) return "must not end with a space, because the server ignores trailing spaces";
    if (name.startsWith("#mysql50#"))
      return 'must not start with "#mysql50#", because the server removes that prefix';
    return nameValidator(bytes)(name);
  };

/** Declares the `host` setting, which is the part after the `@` in a MySQL account name (`USER@HOST`). */
export const accountHost = string({
  optional: true,
  identity: true,
  default: "localhost",
  description:
    "The host that the account connects from, as a name, an address or a pattern such as `10.0.%`. Defaults to `localhost`.",
  equivalent: (a, b) => a.toLowerCase() === b.toLowerCase(),
  check: mysqlNameValidator(255),
});

/** Returns the host part of an account name in lower case, as the server stores it. */
export const getAccountHost = ({ host }: { readonly host: string }): string => host.toLowerCase();

export const quoteAccount = (user: string, settings: { readonly host: string }): string =>
  `${quoteLiteral(user)}@${quoteLiteral(getAccountHost(settings))}`;

/** Parses an account in an import ID, which has the form `NAME` or `NAME@HOST`. */
export function parseAccount(text: string): { readonly name: string; readonly host?: string } {
  const at = text.lastIndexOf("@");
  return at < 0 ? { name: text } : { name: text.slice(0, at), host: text.slice(at + 1) };
}

/**
 * Combines a MySQL fragment and a MariaDB fragment into SQL that works on both servers. Each fragment is wrapped in a
 * version-specific executable comment, which the other server ignores.
 */
export const selectByDialect = (sql: { readonly mysql: string; readonly mariadb: string }): string =>
  `/*!50700 ${sql.mysql} */ /*M! ${sql.mariadb} */`;

export const mysql: SqlScriptBuilder = (login, sql, purpose) => {
  const { login_host: host, login_port: port, login_user: user, login_password: password } = login;
  const isSocket = host?.startsWith("/");
  const options = [
    ...(host === null ? [] : [`--${isSocket ? "socket" : "host"}=${host}`]),
    // TCP is forced, because for "localhost" the client would ignore the port and might reach a different server
    // through the socket.
    ...(port === null || isSocket ? [] : [`--port=${port}`, "--protocol=tcp"]),
    ...(user === null ? [] : [`--user=${user}`]),
  ];
  // sql_mode is cleared, so that quoting does not depend on the server's configuration.
  const session = `SET SESSION sql_mode = '', lock_wait_timeout = ${purpose === "read" ? 20 : 60};`;
  return script`(
if command -v mariadb >/dev/null 2>&1; then set -- mariadb
elif command -v mysql >/dev/null 2>&1; then set -- mysql
else echo 'neither mysql nor mariadb is installed. Install a client in an earlier step' >&2; exit 127
fi
${isSocket ? requireServerSocket(host!, "mysql") : raw("")}
${typeof password === "string" ? exportPassword(password) : raw("")}
printf '%s\n' ${session} ${sql} | "$@" --batch --skip-column-names --skip-force --binary-mode --comments --default-character-set=utf8mb4 --connect-timeout=10 ${options}
)`;
};

// Identify the server by its host name, data directory and a few other variables, because MariaDB does not have
// `server_uuid`.
mysql.serverQuery = "SELECT @@hostname, @@port, @@socket, @@datadir, @@server_id;";

/**
 * Returns a script that passes the password to the client. It also overrides HOME, because a password in `~/.my.cnf`
 * would take precedence.
 */
const exportPassword = (password: string) => script`export HOME=/nonexistent MYSQL_PWD=${password}`;

const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t", 0: "\0" };

/** Splits a row of the client's `--batch` output into its unescaped columns. */
export const parseColumns = (row: string): readonly string[] =>
  row.split("\t").map((column) => column.replace(/\\(.)/g, (_, letter: string) => escapes[letter] ?? letter));

/**
 * Groups SQL result rows by their first column, which labels the query that they came from. Returns a function that
 * looks up the rows for a label, without that column.
 */
export function groupRowsByTag(rows: readonly string[]): (tag: string) => readonly (readonly string[])[] {
  const groups = Map.groupBy(rows.map(parseColumns), ([tag]) => tag);
  return (tag) => (groups.get(tag) ?? []).map((columns) => columns.slice(1));
}

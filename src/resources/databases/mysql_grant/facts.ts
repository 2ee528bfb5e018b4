/**
 * @module Reads MySQL privileges from `information_schema`, which lists them individually. SHOW GRANTS is not used,
 * because each server version abbreviates its output differently.
 */

import { groupBy, knownSettings, type Planned, type Stored } from "../../framework/index.ts";
import { defineSqlQuery } from "../shared/client.ts";
import { getAccountHost, groupRowsByTag, mysql, parseColumns, quoteLiteral } from "../shared/mysql.ts";
import { type ColumnPrivilege, subtractNames } from "../shared/privileges.ts";
import { loginSettingNames } from "../shared/settings.ts";
import type { GrantSettings } from "./schema.ts";

export interface GrantFacts {
  /** All accounts on the server, as `NAME@HOST`. */
  readonly accounts: readonly string[];
  /** The privileges that `GRANT ALL` includes for this grant's scope (server, database or table). */
  readonly all: readonly string[];
  readonly held: readonly string[];
  readonly hasGrantOption: boolean;
  /** The account's privileges on individual columns. They are only read for a grant on a table. */
  readonly columns: readonly ColumnPrivilege[];
  /** The account's grants on the same database name with other escaping, such as `my\_app` for `my_app`. */
  readonly otherSpellings: readonly { readonly database: string; readonly held: readonly string[] }[];
}

export const grantIdentity = ["user", "host", "database", "table"] as const;

const querySettings = [...grantIdentity, ...loginSettingNames] as const;

type MysqlGrantQueryKey = Pick<Stored<GrantSettings>, (typeof querySettings)[number]>;

/**
 * The table-level privileges that the MySQL and MariaDB manuals list for GRANT. Each server supports a subset of them.
 */
const tablePrivileges =
  "ALTER,CREATE,CREATE VIEW,DELETE,DELETE HISTORY,DROP,INDEX,INSERT,REFERENCES,SELECT,SHOW VIEW,TRIGGER,UPDATE".split(
    ",",
  );
const databasePrivileges = [
  ...tablePrivileges,
  ..."ALTER ROUTINE,CREATE ROUTINE,CREATE TEMPORARY TABLES,EVENT,EXECUTE,LOCK TABLES,SHOW CREATE ROUTINE".split(
    ",",
  ),
];

export function getGrantLevel({ database, table }: MysqlGrantQueryKey): "USER" | "SCHEMA" | "TABLE" {
  if (database === "*") return "USER";
  return table === "*" ? "SCHEMA" : "TABLE";
}

/**
 * Returns an SQL condition that compares a column with a database or table name. It compares bytes, because
 * `information_schema` always ignores letter case, while the server does so only with `lower_case_table_names`.
 */
const buildNameCondition = (column: string, name: string): string =>
  `HEX(${column}) = HEX(IF(@@lower_case_table_names, LOWER(${quoteLiteral(name)}), ${quoteLiteral(name)}))`;

/** Returns a query for the grants whose database name differs from `database` only in the escaping of `_` and `%`. */
function buildSpellingQuery(granteeCondition: string, database: string): string {
  const unescaped = String.raw`REPLACE(REPLACE(TABLE_SCHEMA, '\\_', '_'), '\\%', '%')`;
  const conditions = [
    granteeCondition,
    buildNameCondition(unescaped, database.replace(/\\([_%])/g, "$1")),
    `NOT (${buildNameCondition("TABLE_SCHEMA", database)})`,
  ];
  return `SELECT 'spelling', TABLE_SCHEMA, PRIVILEGE_TYPE FROM information_schema.SCHEMA_PRIVILEGES WHERE ${conditions.join(" AND ")};`;
}

function buildGrantQuery(grant: MysqlGrantQueryKey): string {
  const level = getGrantLevel(grant);
  const granteeCondition = `HEX(GRANTEE) = HEX(${quoteLiteral(`'${grant.user}'@'${getAccountHost(grant)}'`)})`;
  const conditions = [
    granteeCondition,
    ...(level === "USER" ? [] : [buildNameCondition("TABLE_SCHEMA", grant.database)]),
    ...(level === "TABLE" ? [buildNameCondition("TABLE_NAME", grant.table)] : []),
  ];
  const where = `WHERE ${conditions.join(" AND ")}`;
  return [
    `SELECT PRIVILEGE_TYPE, IS_GRANTABLE FROM information_schema.${level}_PRIVILEGES ${where};`,
    ...(level === "TABLE"
      ? [
          `SELECT 'column', PRIVILEGE_TYPE, COLUMN_NAME FROM information_schema.COLUMN_PRIVILEGES ${where} ORDER BY 3, 2;`,
        ]
      : []),
    ...(level === "SCHEMA" && /[_%]/.test(grant.database)
      ? [buildSpellingQuery(granteeCondition, grant.database)]
      : []),
  ].join("\n");
}

export const grantFacts = defineSqlQuery(mysql, {
  subject: (settings: Planned<GrantSettings>) => knownSettings(settings, querySettings),
  common: "SELECT 'account', CONCAT(User, '@', Host) FROM mysql.user; SHOW PRIVILEGES;",
  parseCommon: (rows) => ({
    accounts: groupRowsByTag(rows)("account").flat(),
    known: subtractNames(
      rows.map((row) => parseColumns(row)[0]!.toUpperCase()),
      ["ACCOUNT", "GRANT OPTION", "PROXY", "USAGE"],
    ),
  }),
  each: buildGrantQuery,
  parse(rows, { accounts, known }, grant): GrantFacts {
    const tagged = groupRowsByTag(rows);
    // The rows of the grant itself have no tag, and are the only ones with two columns.
    const own = rows.map(parseColumns).filter((row) => row.length === 2);
    const possible = { USER: known, SCHEMA: databasePrivileges, TABLE: tablePrivileges }[
      getGrantLevel(grant)
    ];
    return {
      accounts,
      all: possible.filter((name) => known.includes(name)),
      held: subtractNames(
        own.map(([name]) => name!),
        ["USAGE"],
      ).toSorted(),
      hasGrantOption: own.some(([, grantable]) => grantable === "YES"),
      otherSpellings: [...groupBy(tagged("spelling"), ([database]) => database!)].map(
        ([database, granted]) => ({
          database,
          held: subtractNames(
            granted.map(([, privilege]) => privilege!),
            ["USAGE"],
          ).toSorted(),
        }),
      ),
      columns: tagged("column").map(([privilege, column]) => ({
        privilege: privilege!,
        table: grant.table,
        column: column!,
      })),
    };
  },
});

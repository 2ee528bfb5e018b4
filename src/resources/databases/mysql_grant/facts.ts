/**
 * @module Reads privileges from `information_schema`, which lists them one by one; SHOW GRANTS abbreviates them differently in
 * each version.
 */
import type { PlainObject } from "../../../values/plain.ts";
import { queryFacts } from "../shared/client.ts";
import { columnsOf, hostOfAccount, literal, mysql, rowsByTag } from "../shared/mysql.ts";
import { without } from "../shared/privileges.ts";

export interface GrantFacts {
  /** All accounts, as `NAME@HOST`. */
  readonly accounts: readonly string[];
  /** What `ALL` stands for at this level on this server. */
  readonly all: readonly string[];
  readonly held: readonly string[];
  readonly hasGrantOption: boolean;
}

export const grantIdentity = ["user", "host", "database", "table"];

/** By the manuals' pages on GRANT; each server has some of them. */
const onTables =
  "ALTER,CREATE,CREATE VIEW,DELETE,DELETE HISTORY,DROP,INDEX,INSERT,REFERENCES,SELECT,SHOW VIEW,TRIGGER,UPDATE".split(
    ",",
  );
const onDatabases = [
  ...onTables,
  ..."ALTER ROUTINE,CREATE ROUTINE,CREATE TEMPORARY TABLES,EVENT,EXECUTE,LOCK TABLES,SHOW CREATE ROUTINE".split(
    ",",
  ),
];

export function levelOf({ database, table }: PlainObject): "USER" | "SCHEMA" | "TABLE" {
  if (database === "*") return "USER";
  return (table ?? "*") === "*" ? "SCHEMA" : "TABLE";
}

/** The catalogue compares without regard to letter case; the server does so only with `lower_case_table_names`. */
const isNamed = (column: string, name: string): string =>
  `HEX(${column}) = HEX(IF(@@lower_case_table_names, LOWER(${literal(name)}), ${literal(name)}))`;

function query(grant: PlainObject): string {
  const level = levelOf(grant);
  const conditions = [
    `HEX(GRANTEE) = HEX(${literal(`'${grant.user}'@'${hostOfAccount(grant)}'`)})`,
    ...(level === "USER" ? [] : [isNamed("TABLE_SCHEMA", String(grant.database))]),
    ...(level === "TABLE" ? [isNamed("TABLE_NAME", String(grant.table))] : []),
  ];
  return `SELECT PRIVILEGE_TYPE, IS_GRANTABLE FROM information_schema.${level}_PRIVILEGES WHERE ${conditions.join(" AND ")};`;
}

export const grantFacts = queryFacts(mysql, {
  settings: grantIdentity,
  common: "SELECT 'account', CONCAT(User, '@', Host) FROM mysql.user; SHOW PRIVILEGES;",
  parseCommon: (rows) => ({
    accounts: rowsByTag(rows)("account").flat(),
    known: without(
      rows.map((row) => columnsOf(row)[0]!.toUpperCase()),
      ["ACCOUNT", "GRANT OPTION", "PROXY", "USAGE"],
    ),
  }),
  each: query,
  parse(rows, { accounts, known }, grant): GrantFacts {
    const columns = rows.map(columnsOf);
    const possible = { USER: known, SCHEMA: onDatabases, TABLE: onTables }[levelOf(grant)];
    return {
      accounts,
      all: possible.filter((name) => known.includes(name)),
      held: without(
        columns.map(([name]) => name!),
        ["USAGE"],
      ).toSorted(),
      hasGrantOption: columns.some(([, grantable]) => grantable === "YES"),
    };
  },
});

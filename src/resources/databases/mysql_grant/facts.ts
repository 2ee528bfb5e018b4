/**
 * @module Reads MySQL privileges from `information_schema`, which lists them individually. SHOW GRANTS is not used,
 * because each server version abbreviates its output differently.
 */

import { knownSettings, type Planned, type Stored } from "../../framework/index.ts";
import { defineSqlQuery } from "../shared/client.ts";
import { getAccountHost, groupRowsByTag, mysql, parseColumns, quoteLiteral } from "../shared/mysql.ts";
import { type ColumnPrivilege, type IndirectPrivilege, subtractNames } from "../shared/privileges.ts";
import { loginSettingNames } from "../shared/settings.ts";
import {
  indirectGrantsQuery,
  matchesDatabase,
  parseIndirectGrants,
  type ServerPrivilege,
} from "./indirect-grants.ts";
import type { GrantSettings } from "./schema.ts";

export interface GrantFacts {
  /** All accounts on the server, as `NAME@HOST`. */
  readonly accounts: readonly string[];
  /** The account that Conn3x is connected as, and whether it can read all databases. */
  readonly self: { readonly account: string; readonly readsAll: boolean } | undefined;
  /** The database name as GRANT and REVOKE must spell it. See {@link escapeDatabase}. */
  readonly spelling: string;
  /** Whether the account has a grant in which the underscores of the step's literal database name are wildcards. */
  readonly hasWildcardGrant: boolean;
  /** The privileges that `GRANT ALL` includes for this grant's scope (server, database or table). */
  readonly all: readonly string[];
  readonly held: readonly string[];
  readonly hasGrantOption: boolean;
  /** The account's privileges on individual columns. They are only read for a grant on a table. */
  readonly columns: readonly ColumnPrivilege[];
  /** The privileges that the account has on the same object, or on tables in it, through a role or PUBLIC. */
  readonly indirect: readonly IndirectPrivilege[];
  /** The account's grants on patterns that match the database. The server ignores them while the step's grant exists. */
  readonly hidden: readonly ServerPrivilege[];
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
 * Returns the name of a grant's database with its underscores escaped, because GRANT would treat them as wildcards.
 * Returns undefined if there is nothing to escape, or if a `%` or a backslash shows that the name is a pattern.
 */
function escapeDatabase(grant: MysqlGrantQueryKey): string | undefined {
  const { database } = grant;
  const isLiteral = getGrantLevel(grant) === "SCHEMA" && database.includes("_") && !/[%\\]/.test(database);
  return isLiteral ? database.replaceAll("_", "\\_") : undefined;
}

/** The width of the column `mysql.db.Db`, which includes the backslashes. */
const maxSpellingLength = 64;

/**
 * Returns an SQL condition that compares a column with a database or table name. It compares bytes, because
 * `information_schema` always ignores letter case, while the server does so only with `lower_case_table_names`.
 */
const buildNameCondition = (column: string, name: string): string =>
  `HEX(${column}) = HEX(IF(@@lower_case_table_names, LOWER(${quoteLiteral(name)}), ${quoteLiteral(name)}))`;

/** Returns a query for the grants whose database name differs from `database` only in the escaping of `_` and `%`. */
function buildSpellingQuery(granteeCondition: string, database: string, escaped = database): string {
  const unescaped = String.raw`REPLACE(REPLACE(TABLE_SCHEMA, '\\_', '_'), '\\%', '%')`;
  const conditions = [
    granteeCondition,
    buildNameCondition(unescaped, database.replace(/\\([_%])/g, "$1")),
    `NOT (${buildNameCondition("TABLE_SCHEMA", database)})`,
  ];
  const tag = `IF(${buildNameCondition("TABLE_SCHEMA", escaped)}, 'escaped', 'spelling')`;
  return `SELECT ${tag}, TABLE_SCHEMA, PRIVILEGE_TYPE, IS_GRANTABLE FROM information_schema.SCHEMA_PRIVILEGES WHERE ${conditions.join(" AND ")};`;
}

const formatGrantee = (grant: MysqlGrantQueryKey): string => `'${grant.user}'@'${getAccountHost(grant)}'`;

/** Checks whether a privilege applies to the object of a grant, or to a table in its database. */
const overlaps = ({ database, table }: ServerPrivilege, grant: MysqlGrantQueryKey): boolean =>
  database === "" ||
  (table === ""
    ? grant.database !== "*" && matchesDatabase(database, grant.database.replace(/\\([_%])/g, "$1"))
    : database === grant.database && ["*", table].includes(grant.table));

function buildGrantQuery(grant: MysqlGrantQueryKey): string {
  const level = getGrantLevel(grant);
  const granteeCondition = `HEX(GRANTEE) = HEX(${quoteLiteral(formatGrantee(grant))})`;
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
      ? [buildSpellingQuery(granteeCondition, grant.database, escapeDatabase(grant))]
      : []),
  ].join("\n");
}

export const grantFacts = defineSqlQuery(mysql, {
  subject: (settings: Planned<GrantSettings>) => knownSettings(settings, querySettings),
  common: `SELECT 'account', CONCAT(User, '@', Host) FROM mysql.user; SHOW PRIVILEGES;
SELECT 'self', CURRENT_USER(), Select_priv FROM mysql.user WHERE HEX(CURRENT_USER()) = HEX(CONCAT(User, '@', Host));
SHOW VARIABLES LIKE 'partial_revokes';
${indirectGrantsQuery}`,
  parseCommon: (rows) => ({
    accounts: groupRowsByTag(rows)("account").flat(),
    self: groupRowsByTag(rows)("self").map(([account, select]) => ({
      account: account!,
      readsAll: select === "Y",
    }))[0],
    // With this variable, MySQL reads every database name literally, including its backslashes.
    hasWildcards: groupRowsByTag(rows)("partial_revokes")[0]?.[0] !== "ON",
    listPrivileges: parseIndirectGrants(rows),
    known: subtractNames(
      rows.map((row) => parseColumns(row)[0]!.toUpperCase()),
      ["ACCOUNT", "SELF", "MEMBER", "INDIRECT", "PARTIAL_REVOKES", "GRANT OPTION", "PROXY", "USAGE"],
    ),
  }),
  each: buildGrantQuery,
  parse(rows, { accounts, self, hasWildcards, known, listPrivileges }, grant): GrantFacts {
    const tagged = groupRowsByTag(rows);
    // The rows of the grant itself have no tag, and are the only ones with two columns.
    const unescaped = rows.map(parseColumns).filter((row) => row.length === 2);
    const escaped = hasWildcards ? escapeDatabase(grant) : undefined;
    // An existing grant without escapes stays in use, so that the account keeps its access.
    const usesEscapes =
      escaped !== undefined &&
      escaped.length <= maxSpellingLength &&
      (tagged("escaped").length > 0 || unescaped.length === 0);
    const own = usesEscapes ? tagged("escaped").map((row) => row.slice(1)) : unescaped;
    const possible = { USER: known, SCHEMA: databasePrivileges, TABLE: tablePrivileges }[
      getGrantLevel(grant)
    ];
    const [grantee, spelling] = [formatGrantee(grant), usesEscapes ? escaped : grant.database];
    const related = listPrivileges(grantee).filter(
      (one) => overlaps(one, grant) && possible.includes(one.privilege),
    );
    const hidesPatterns = hasWildcards && getGrantLevel(grant) === "SCHEMA";
    return {
      accounts,
      self,
      spelling,
      indirect: related
        .filter((one) => one.grantee !== grantee)
        .map(({ privilege, grantee }) => ({ privilege, source: grantee.replace(/^'(.*)'@''$/, "$1") })),
      hidden: related.filter(
        (one) =>
          hidesPatterns &&
          one.grantee === grantee &&
          one.table === "" &&
          !["", spelling].includes(one.database),
      ),
      hasWildcardGrant: escaped !== undefined && unescaped.length > 0,
      all: possible.filter((name) => known.includes(name)),
      held: subtractNames(
        own.map(([name]) => name!),
        ["USAGE"],
      ).toSorted(),
      hasGrantOption: own.some(([, grantable]) => grantable === "YES"),
      otherSpellings: [...Map.groupBy(tagged("spelling"), ([database]) => database!)].map(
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

/**
 * @module Builds the catalogue queries for each type of object that a PostgreSQL grant can apply to.
 */

import { quoteLiteral } from "../shared/psql.ts";

/** The settings that select the database objects, such as tables or sequences, that a grant applies to. */
export interface GrantObjectSelector {
  readonly schema: string;
  readonly object: string | null;
  readonly creator: string | null;
  /** The names that a grant on all tables or sequences leaves out. */
  readonly excluded?: readonly string[];
}

export interface GrantObjectTypeDefinition {
  /** The letter that identifies the object type in PostgreSQL's `acldefault` function. */
  readonly aclType: string;
  /**
   * Returns SQL that lists the tables or other objects that the grant covers. Each row has the object's `acl` and
   * `owner`, plus the fragments needed to build the statement `<prefix> GRANT … ON <target>`.
   */
  readonly objects: (grant: GrantObjectSelector) => string;
  /**
   * Returns a query that lists the valid values of the `object` setting, such as table names. It is only defined for
   * grants on a single named object.
   */
  readonly names?: (grant: GrantObjectSelector) => string;
  /**
   * Returns a query that lists the covered objects on which a role has privileges, as claim key segments such as
   * `table:orders`. It is only defined for grants on all tables or sequences.
   *
   * @param grantee an SQL expression for the OID of the role
   */
  readonly parts?: (grant: GrantObjectSelector, grantee: string) => string;
  /**
   * Returns a query for the `privilege`, `relation` and `attname` of each column privilege that a role does not also hold
   * on the whole table. It is only defined for grants on tables.
   *
   * @param grantee an SQL expression for the OID of the role
   */
  readonly columns?: (grant: GrantObjectSelector, grantee: string) => string;
  /**
   * Returns a query for the `acl`, `owner`, `creator` and `target` of the default privileges that apply in every schema,
   * including the built-in EXECUTE for PUBLIC. It is only defined for grants on future objects.
   */
  readonly databaseDefaults?: (grant: GrantObjectSelector) => string;
}

const buildSchemaOidQuery = (grant: GrantObjectSelector): string =>
  `(SELECT oid FROM pg_namespace WHERE nspname = ${quoteLiteral(grant.schema)})`;

const catalogueTarget = (
  aclType: string,
  columnPrefix: string,
  target: string,
  from: (grant: GrantObjectSelector) => string,
): GrantObjectTypeDefinition => ({
  aclType,
  objects: (grant) =>
    `SELECT coalesce(${columnPrefix}acl, acldefault('${aclType}', ${ownerColumn(columnPrefix)})) AS acl, ${ownerColumn(columnPrefix)} AS owner, '' AS prefix, ${target} AS target FROM ${from(grant)}`,
});

/** Returns the name of a system catalogue's owner column, given the prefix of its column names, such as `rel`. */
const ownerColumn = (columnPrefix: string): string =>
  columnPrefix === "dat" ? "datdba" : `${columnPrefix}owner`;

const buildColumnQuery = (tables: string, grantee: string): string =>
  `SELECT DISTINCT privilege_type AS privilege, relname AS relation, attname
FROM (SELECT oid, relname, relacl FROM ${tables} AND relowner <> ${grantee}) tables
JOIN pg_attribute ON attrelid = tables.oid AND NOT attisdropped, aclexplode(attacl)
WHERE grantee = ${grantee} AND privilege_type NOT IN (SELECT held.privilege_type FROM aclexplode(relacl) held WHERE held.grantee = ${grantee})`;

function relationTargets(
  aclType: string,
  keyword: string,
  relkinds: string,
): { readonly all: GrantObjectTypeDefinition; readonly one: GrantObjectTypeDefinition } {
  const from = (grant: GrantObjectSelector) =>
    `pg_class WHERE relkind IN (${relkinds}) AND relnamespace = ${buildSchemaOidQuery(grant)}`;
  const target = `'${keyword} ' || oid::regclass`;
  const fromOne = (grant: GrantObjectSelector) =>
    `${from(grant)} AND relname = ${quoteLiteral(grant.object ?? "")}`;
  const hasColumns = keyword === "TABLE";
  return {
    all: {
      ...(hasColumns && { columns: (grant, grantee) => buildColumnQuery(from(grant), grantee) }),
      ...catalogueTarget(aclType, "rel", target, (grant) =>
        [from(grant), ...(grant.excluded ?? []).map((name) => `relname <> ${quoteLiteral(name)}`)].join(
          " AND ",
        ),
      ),
      parts: (grant, grantee) =>
        `SELECT '${keyword.toLowerCase()}:' || relname FROM ${from(grant)} AND relowner <> ${grantee} AND ${grantee} IN (SELECT grantee FROM aclexplode(relacl) WHERE grantor = relowner)`,
    },
    one: {
      ...catalogueTarget(aclType, "rel", target, fromOne),
      ...(hasColumns && { columns: (grant, grantee) => buildColumnQuery(fromOne(grant), grantee) }),
      names: (grant) => `SELECT relname FROM ${from(grant)}`,
    },
  };
}

const buildCreatorCondition = ({ creator }: GrantObjectSelector): string =>
  creator === null
    ? "r.oid = (SELECT datdba FROM pg_database WHERE datname = current_database())"
    : `rolname = ${quoteLiteral(creator)}`;

/**
 * Defines a grant type such as `future_tables`, which uses ALTER DEFAULT PRIVILEGES to cover objects that are created
 * later.
 *
 * @param objectType the letter that identifies the object type in `pg_default_acl`
 */
const defaultPrivilegesTarget = (
  aclType: string,
  objectType: string,
  keyword: string,
): GrantObjectTypeDefinition => ({
  aclType,
  databaseDefaults: (grant) =>
    `SELECT coalesce(defaclacl, acldefault('${aclType}', r.oid)) AS acl, r.oid AS owner, rolname AS creator, '${keyword}' AS target
FROM pg_roles r LEFT JOIN pg_default_acl ON defaclrole = r.oid AND defaclnamespace = 0 AND defaclobjtype = '${objectType}'
WHERE ${buildCreatorCondition(grant)}`,
  objects(grant) {
    return `SELECT defaclacl AS acl, r.oid AS owner, format('ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I ', rolname, nspname) AS prefix, '${keyword}' AS target
FROM pg_roles r CROSS JOIN pg_namespace n
LEFT JOIN pg_default_acl ON defaclrole = r.oid AND defaclnamespace = n.oid AND defaclobjtype = '${objectType}'
WHERE ${buildCreatorCondition(grant)} AND n.oid = ${buildSchemaOidQuery(grant)}`;
  },
});

const tables = relationTargets("r", "TABLE", "'r', 'p', 'v', 'm', 'f'");
const sequences = relationTargets("s", "SEQUENCE", "'S'");

/** Maps each value of the `on` setting, such as `database`, to the catalogue queries for that type of grant. */
export const targets = {
  database: catalogueTarget(
    "d",
    "dat",
    "format('DATABASE %I', datname)",
    () => "pg_database WHERE datname = current_database()",
  ),
  schema: catalogueTarget(
    "n",
    "nsp",
    "format('SCHEMA %I', nspname)",
    (grant) => `pg_namespace WHERE oid = ${buildSchemaOidQuery(grant)}`,
  ),
  table: tables.one,
  sequence: sequences.one,
  all_tables: tables.all,
  all_sequences: sequences.all,
  all_functions: catalogueTarget(
    "f",
    "pro",
    "'ROUTINE ' || oid::regprocedure",
    (grant) => `pg_proc WHERE pronamespace = ${buildSchemaOidQuery(grant)}`,
  ),
  future_tables: defaultPrivilegesTarget("r", "r", "TABLES"),
  future_sequences: defaultPrivilegesTarget("s", "S", "SEQUENCES"),
  future_functions: defaultPrivilegesTarget("f", "f", "FUNCTIONS"),
} satisfies Record<string, GrantObjectTypeDefinition>;

/**
 * The type of object that a PostgreSQL grant applies to, such as `table` or `all_sequences`. Users select it with the
 * `on` setting.
 */
export type GrantObjectTypeName = keyof typeof targets;

/** Returns the privileges that PUBLIC has on a new server (see "Privileges" in the PostgreSQL manual). */
export function listStockPrivileges(
  { on, schema }: { readonly on: GrantObjectTypeName; readonly schema: string },
  version: number,
): readonly string[] {
  if (on === "database") return ["CONNECT", "TEMPORARY"];
  if (on === "all_functions") return ["EXECUTE"];
  if (schema === "pg_catalog" || schema === "information_schema") return ["USAGE", "SELECT"];
  if (on !== "schema" || schema !== "public") return [];
  return version < 150_000 ? ["USAGE", "CREATE"] : ["USAGE"];
}

import { literal } from "../shared/psql.ts";

/** The settings that select objects inside a database. */
export interface Selection {
  readonly schema: string;
  readonly object: string | null;
  readonly creator: string | null;
}

export interface Target {
  /** The letter that identifies the object type in PostgreSQL's `acldefault` function. */
  readonly aclType: string;
  /**
   * Returns a query with one row per selected object. The columns are `acl`, `owner`, the SQL that precedes GRANT
   * (`prefix`), and the SQL that follows ON (`target`).
   */
  readonly objects: (grant: Selection) => string;
  /**
   * Returns a query for the names that `object` can refer to. It is only defined for targets that select a single
   * object by name.
   */
  readonly names?: (grant: Selection) => string;
}

const namespace = (grant: Selection): string =>
  `(SELECT oid FROM pg_namespace WHERE nspname = ${literal(grant.schema)})`;

const listed = (
  aclType: string,
  columns: string,
  target: string,
  from: (grant: Selection) => string,
): Target => ({
  aclType,
  objects: (grant) =>
    `SELECT coalesce(${columns}acl, acldefault('${aclType}', ${ownerColumn(columns)})) AS acl, ${ownerColumn(columns)} AS owner, '' AS prefix, ${target} AS target FROM ${from(grant)}`,
});

/** Returns the name of a system catalogue's owner column, given the prefix of its column names, such as `rel`. */
const ownerColumn = (columns: string): string => (columns === "dat" ? "datdba" : `${columns}owner`);

function relations(
  aclType: string,
  keyword: string,
  relkinds: string,
): { readonly all: Target; readonly one: Target } {
  const from = (grant: Selection) =>
    `pg_class WHERE relkind IN (${relkinds}) AND relnamespace = ${namespace(grant)}`;
  const target = `'${keyword} ' || oid::regclass`;
  return {
    all: listed(aclType, "rel", target, from),
    one: {
      ...listed(
        aclType,
        "rel",
        target,
        (grant) => `${from(grant)} AND relname = ${literal(grant.object ?? "")}`,
      ),
      names: (grant) => `SELECT relname FROM ${from(grant)}`,
    },
  };
}

/**
 * Returns the grant target for the default privileges on future objects of one type.
 *
 * @param objectType the letter that identifies the object type in `pg_default_acl`
 */
const future = (aclType: string, objectType: string, keyword: string): Target => ({
  aclType,
  objects(grant) {
    const creator =
      grant.creator === null
        ? "r.oid = (SELECT datdba FROM pg_database WHERE datname = current_database())"
        : `rolname = ${literal(grant.creator)}`;
    return `SELECT defaclacl AS acl, r.oid AS owner, format('ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I ', rolname, nspname) AS prefix, '${keyword}' AS target
FROM pg_roles r CROSS JOIN pg_namespace n
LEFT JOIN pg_default_acl ON defaclrole = r.oid AND defaclnamespace = n.oid AND defaclobjtype = '${objectType}'
WHERE ${creator} AND n.oid = ${namespace(grant)}`;
  },
});

const tables = relations("r", "TABLE", "'r', 'p', 'v', 'm', 'f'");
const sequences = relations("s", "SEQUENCE", "'S'");

/** The grant target for each value of the setting `on`. */
export const targets = {
  database: listed(
    "d",
    "dat",
    "format('DATABASE %I', datname)",
    () => "pg_database WHERE datname = current_database()",
  ),
  schema: listed(
    "n",
    "nsp",
    "format('SCHEMA %I', nspname)",
    (grant) => `pg_namespace WHERE oid = ${namespace(grant)}`,
  ),
  table: tables.one,
  sequence: sequences.one,
  all_tables: tables.all,
  all_sequences: sequences.all,
  all_functions: listed(
    "f",
    "pro",
    "'ROUTINE ' || oid::regprocedure",
    (grant) => `pg_proc WHERE pronamespace = ${namespace(grant)}`,
  ),
  future_tables: future("r", "r", "TABLES"),
  future_sequences: future("s", "S", "SEQUENCES"),
  future_functions: future("f", "f", "FUNCTIONS"),
} satisfies Record<string, Target>;

/** A valid value of the `postgresql_grant` setting `on`. */
export type TargetName = keyof typeof targets;

import { literal } from "../shared/psql.ts";

/** The settings that select objects inside a database. */
export interface Selection {
  readonly schema: string;
  readonly object: string | null;
  readonly creator: string | null;
}

export interface Target {
  /** The letter for its objects in `acldefault`. */
  readonly aclType: string;
  /**
   * A query for a row for each object: its `acl` and `owner`, and the SQL before GRANT (`prefix`) and after ON (`target`).
   */
  readonly objects: (grant: Selection) => string;
  /** Where `object` picks one: a query for the names to pick from. */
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

/** @param columns what the names of a catalogue's columns begin with */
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

/** @param objectType the letter in `pg_default_acl` */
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

/** By the value of `on`. */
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

/** A value of `on`. */
export type TargetName = keyof typeof targets;

/**
 * @module The `conn3x_postgresql_database` step, which manages a PostgreSQL database, its owner and its extensions.
 *
 * It avoids these bugs of similar tools:
 * - Creation fails with "new encoding is incompatible with the template" unless the user selects `template0`.
 * - `utf-8` and `UTF8` are treated as different encodings.
 * - Changing the locale replaces the database and destroys its data.
 * - A stopped server is mistaken for a deleted database.
 * - Names that contain quotes or `=` break the statement or the connection.
 *
 * See ReinerNippes/nextcloud#121, geerlingguy/ansible-role-postgresql#151.
 */

import {
  type Desired,
  type Diagnostic,
  findUnmetSettings,
  independentBatch,
  knownSettings,
  knownStrings,
  nameImport,
  type Operation,
  observedValues,
  type PartialValues,
  type Planned,
  persistentErrorAt,
  reportUnknownNames,
  type Stored,
} from "../../framework/index.ts";
import { claimDropped, claimExisting, claimOnServer, claimPresumedDatabase } from "../shared/claims.ts";
import { executeSql } from "../shared/client.ts";
import {
  databaseDataLoss,
  isDropped,
  observeDropped,
  protectSystemDatabase,
  refuseOnProblems,
  reportUnlessDropped,
} from "../shared/drop-hooks.ts";
import { subtractNames } from "../shared/privileges.ts";
import {
  buildConnectCommand,
  jsonObject,
  type PostgresqlServerFacts,
  postgresqlFacts,
  postgresqlLock,
  psql,
  quoteIdentifier,
  quoteLiteral,
  runInDatabase,
  selectJson,
} from "../shared/psql.ts";
import {
  createServerIdHooks,
  lockoutErrorAt,
  loginSettingNames,
  planServerDefaults,
} from "../shared/settings.ts";
import { definePostgresqlStep } from "../shared/standby.ts";
import { type DatabaseSettings, databaseSettings } from "./schema.ts";

interface DatabaseFacts extends PostgresqlServerFacts {
  /** The current values of the settings that can be altered, or undefined if the database does not exist. */
  readonly database?: { readonly owner: string; readonly connection_limit: number };
  /** The database's current encoding and locale, which cannot be changed after it is created. */
  readonly fixed?: PartialValues<DatabaseSettings>;
  /** The extensions that are installed in the database. They are only queried if the step lists extensions. */
  readonly installed?: readonly string[];
  readonly available?: readonly string[];
}

const querySettings = ["name", "extensions", ...loginSettingNames] as const;

type PostgresqlDatabaseQueryKey = Pick<Stored<DatabaseSettings>, (typeof querySettings)[number]>;

export const postgresqlDatabaseKind = definePostgresqlStep({
  name: "postgresql_database",
  inImage: "refuse",
  description:
    "Manages a PostgreSQL database. The step fails if the database exists with a different encoding or locale, because Conn3x never drops a database to change it.",
  example: `step "shop_database" {
  postgresql_database {
    name       = "shop"
    owner      = "shop"
    encoding   = "UTF8"
    extensions = ["pg_trgm"]
  }
}`,
  settings: databaseSettings,
  occupies: {
    id: createServerIdHooks<DatabaseSettings>(["name"], ({ name }) => name),
    lock: postgresqlLock,
    claims: ({ settings, realNames }) => [
      ...claimOnServer(
        settings,
        realNames,
        settings.state === "absent"
          ? [claimDropped(`database:${settings.name}`)]
          : claimExisting("role", knownStrings([settings.owner]), "owner"),
      ),
      claimPresumedDatabase("PostgreSQL", settings, realNames),
    ],
  },
  read: {
    query: postgresqlFacts<DatabaseFacts, PostgresqlDatabaseQueryKey, Planned<DatabaseSettings>>(
      (settings) => knownSettings(settings, querySettings),
      buildDatabaseQuery,
    ),
    exists: ({ settings, facts }) => isDropped(settings) || facts.database !== undefined,
    values({ settings, facts: { database, installed = [] } }) {
      if (isDropped(settings)) return observeDropped(database !== undefined);
      const extensions = (settings.extensions ?? []).filter((name) => installed.includes(name));
      return observedValues(databaseSettings, settings, { ...database, extensions });
    },
    onFailure: reportUnlessDropped("database"),
  },
  preconditions: ({ planned, facts }) =>
    isDropped(planned) ? checkDrop(planned, facts) : checkDatabase(planned, facts),
  plan: { modify: planServerDefaults(databaseSettings) },
  apply: ({ desired, facts }) =>
    isDropped(desired) ? dropDatabase(desired, facts) : createOrAlter(desired, facts),
  delete: ({ prior, facts }) =>
    isDropped(prior) ? [] : refuseOnProblems(checkDrop(prior, facts), dropDatabase(prior, facts)),
  removal: { dataLoss: databaseDataLoss },
  import: nameImport,
  execution: {
    batch: independentBatch("PostgreSQL databases", ({ name }: Stored<DatabaseSettings>) => name),
  },
});

const checkDrop = (
  { name }: { readonly name: string },
  { database }: DatabaseFacts,
): readonly Diagnostic[] => (database ? protectSystemDatabase(/^(?:postgres|template[01])$/, name) : []);

const dropDatabase = (
  settings: PostgresqlDatabaseQueryKey,
  { database }: DatabaseFacts,
): readonly Operation[] =>
  executeSql(
    psql,
    settings,
    "drop the database",
    database ? [`DROP DATABASE ${quoteIdentifier(settings.name)};`] : [],
  );

function buildDatabaseQuery({ name, extensions }: PostgresqlDatabaseQueryKey): string {
  const databaseQuery = selectJson(
    {
      database: jsonObject({ owner: "pg_get_userbyid(datdba)", connection_limit: "datconnlimit" }),
      fixed: jsonObject({ encoding: "pg_encoding_to_char(encoding)", locale: "datcollate" }),
    },
    `FROM pg_database WHERE datname = ${quoteLiteral(name)}`,
  );
  if (knownStrings(extensions).length === 0) return databaseQuery;
  return `${databaseQuery}
${selectJson({ available: "ARRAY(SELECT name FROM pg_available_extensions)" })}
${runInDatabase(name, selectJson({ installed: "ARRAY(SELECT extname FROM pg_extension)" }))}`;
}

/**
 * Returns how many connections to the database Conn3x needs. Every step logs in to `postgres`, and psql opens a second
 * connection before it closes the first. Extensions are read in the database itself.
 */
function countNeededConnections({ name, extensions }: Planned<DatabaseSettings>): number {
  if (name === "postgres") return 2;
  return knownStrings(extensions).length > 0 ? 1 : 0;
}

function checkDatabase(
  planned: Planned<DatabaseSettings>,
  { database, fixed = {}, roles, databases, available = [], isSuperuser }: DatabaseFacts,
): readonly Diagnostic[] {
  const { connection_limit: limit } = planned;
  const locksOut =
    !isSuperuser &&
    typeof limit === "number" &&
    limit !== database?.connection_limit &&
    limit >= 0 &&
    limit < countNeededConnections(planned);
  return [
    ...(locksOut ? [lockoutErrorAt("connection_limit", "leave too few connections for")] : []),
    ...reportUnknownNames("owner", "role", knownStrings([planned.owner]), roles),
    ...reportUnknownNames(
      "template",
      "database",
      database ? [] : knownStrings([planned.template]),
      databases,
    ),
    ...reportUnknownNames("extensions", "extension", knownStrings(planned.extensions), available),
    ...findUnmetSettings(databaseSettings, planned, fixed).map((name) =>
      persistentErrorAt(
        name,
        "in-place-update-unsupported",
        "Database cannot be changed in place",
        `The ${name} of the existing database is ${fixed[name]}, and PostgreSQL cannot change it. Set "${name}" to that value, or restore a dump into a new database.`,
      ),
    ),
  ];
}

function createOrAlter(
  desired: Desired<DatabaseSettings>,
  { database, installed = [] }: DatabaseFacts,
): readonly Operation[] {
  const alterations = findUnmetSettings(databaseSettings, desired, database ?? {}).map((setting) =>
    setting === "owner"
      ? `OWNER TO ${quoteIdentifier(desired.owner!)}`
      : `CONNECTION LIMIT ${desired.connection_limit}`,
  );
  const missing = subtractNames(knownStrings(desired.extensions), installed);
  return executeSql(
    psql,
    desired,
    `${database ? "alter" : "create"} the database`,
    [
      ...(database ? [] : [buildCreateStatement(desired)]),
      ...alterations.map((alteration) => `ALTER DATABASE ${quoteIdentifier(desired.name)} ${alteration};`),
      ...(missing.length === 0 ? [] : [buildConnectCommand(desired.name), "SET search_path = public;"]),
      ...missing.map((name) => `CREATE EXTENSION IF NOT EXISTS ${quoteIdentifier(name)} CASCADE;`),
    ],
    database || desired.locale === null ? undefined : localeAdvice,
  );
}

/** The C library of a running server does not notice a new locale archive. */
const localeAdvice =
  "If PostgreSQL rejects a locale that was installed after it started, restart PostgreSQL and apply again. To do so in the same run, let the locale step notify a restart handler, and add that handler to the depends_on of this step.";

function buildCreateStatement({
  name,
  owner,
  encoding,
  locale,
  template,
  connection_limit: limit,
}: Desired<DatabaseSettings>): string {
  const options = [
    `TEMPLATE ${quoteIdentifier(template ?? (encoding || locale ? "template0" : "template1"))}`,
    owner && `OWNER ${quoteIdentifier(owner)}`,
    encoding && `ENCODING ${quoteLiteral(encoding)}`,
    locale && `LC_COLLATE ${quoteLiteral(locale)} LC_CTYPE ${quoteLiteral(locale)}`,
    limit !== null && `CONNECTION LIMIT ${limit}`,
  ];
  return `CREATE DATABASE ${quoteIdentifier(name)} ${options.filter(Boolean).join(" ")};`;
}

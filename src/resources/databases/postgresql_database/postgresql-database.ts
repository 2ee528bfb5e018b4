/**
 * @module The `conn3x_postgresql_database` kind, which manages a PostgreSQL database, its owner and its extensions.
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
  defineStep,
  findUnmetSettings,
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
import { execute } from "../shared/client.ts";
import {
  databaseDataLoss,
  isDropped,
  observeDropped,
  protectSystemDatabase,
  reportUnlessDropped,
  unlessRefused,
} from "../shared/dropping.ts";
import { without } from "../shared/privileges.ts";
import {
  connect,
  identifier,
  inDatabase,
  jsonObject,
  literal,
  oneAtATime,
  type PostgresqlServer,
  postgresqlFacts,
  psql,
  selectJson,
} from "../shared/psql.ts";
import { forgetServerDefaults, idOnServer, loginNames } from "../shared/settings.ts";
import { type DatabaseSettings, databaseSettings } from "./schema.ts";

interface DatabaseFacts extends PostgresqlServer {
  /** The current values of the settings that can be altered, or undefined if the database does not exist. */
  readonly database?: { readonly owner: string; readonly connection_limit: number };
  /** The current values of the settings that cannot change after the database is created. */
  readonly fixed?: PartialValues<DatabaseSettings>;
  /** The extensions that are installed in the database. They are only queried if the step lists extensions. */
  readonly installed?: readonly string[];
  readonly available?: readonly string[];
}

const querySettings = ["name", "extensions", ...loginNames] as const;

type Subject = Pick<Stored<DatabaseSettings>, (typeof querySettings)[number]>;

export const postgresqlDatabaseKind = defineStep({
  name: "postgresql_database",
  description:
    "Manages a PostgreSQL database. Conn3x never drops a database in order to change it, so an existing database with a different encoding or locale is an error.",
  example: `step "shop_database" {
  postgresql_database {
    name       = "shop"
    owner      = "shop"
    encoding   = "UTF8"
    extensions = ["pg_trgm"]
  }
}`,
  settings: databaseSettings,
  occupies: { id: idOnServer<DatabaseSettings>(["name"], ({ name }) => name), lock: oneAtATime },
  read: {
    query: postgresqlFacts<DatabaseFacts, Subject, Planned<DatabaseSettings>>(
      (settings) => knownSettings(settings, querySettings),
      query,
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
  plan: { modify: forgetServerDefaults(databaseSettings) },
  apply: ({ desired, facts }) =>
    isDropped(desired) ? dropDatabase(desired, facts) : createOrAlter(desired, facts),
  delete: ({ prior, facts }) =>
    isDropped(prior) ? [] : unlessRefused(checkDrop(prior, facts), dropDatabase(prior, facts)),
  removal: { keepsByDefault: true, dataLoss: databaseDataLoss },
  import: nameImport,
});

const checkDrop = (
  { name }: { readonly name: string },
  { database }: DatabaseFacts,
): readonly Diagnostic[] => (database ? protectSystemDatabase(/^(?:postgres|template[01])$/, name) : []);

const dropDatabase = (settings: Subject, { database }: DatabaseFacts): readonly Operation[] =>
  execute(
    psql,
    settings,
    "drop the database",
    database ? [`DROP DATABASE ${identifier(settings.name)};`] : [],
  );

function query({ name, extensions }: Subject): string {
  const itself = selectJson(
    {
      database: jsonObject({ owner: "pg_get_userbyid(datdba)", connection_limit: "datconnlimit" }),
      fixed: jsonObject({ encoding: "pg_encoding_to_char(encoding)", locale: "datcollate" }),
    },
    `FROM pg_database WHERE datname = ${literal(name)}`,
  );
  if (knownStrings(extensions).length === 0) return itself;
  return `${itself}
${selectJson({ available: "ARRAY(SELECT name FROM pg_available_extensions)" })}
${inDatabase(name, selectJson({ installed: "ARRAY(SELECT extname FROM pg_extension)" }))}`;
}

function checkDatabase(
  planned: Planned<DatabaseSettings>,
  { database, fixed = {}, roles, databases, available = [] }: DatabaseFacts,
): readonly Diagnostic[] {
  return [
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
      ? `OWNER TO ${identifier(desired.owner!)}`
      : `CONNECTION LIMIT ${desired.connection_limit}`,
  );
  const missing = without(knownStrings(desired.extensions), installed);
  return execute(psql, desired, `${database ? "alter" : "create"} the database`, [
    ...(database ? [] : [create(desired)]),
    ...alterations.map((alteration) => `ALTER DATABASE ${identifier(desired.name)} ${alteration};`),
    ...(missing.length === 0 ? [] : [connect(desired.name), "SET search_path = public;"]),
    ...missing.map((name) => `CREATE EXTENSION IF NOT EXISTS ${identifier(name)} CASCADE;`),
  ]);
}

function create({
  name,
  owner,
  encoding,
  locale,
  template,
  connection_limit: limit,
}: Desired<DatabaseSettings>): string {
  const options = [
    `TEMPLATE ${identifier(template ?? (encoding || locale ? "template0" : "template1"))}`,
    owner && `OWNER ${identifier(owner)}`,
    encoding && `ENCODING ${literal(encoding)}`,
    locale && `LC_COLLATE ${literal(locale)} LC_CTYPE ${literal(locale)}`,
    limit !== null && `CONNECTION LIMIT ${limit}`,
  ];
  return `CREATE DATABASE ${identifier(name)} ${options.filter(Boolean).join(" ")};`;
}

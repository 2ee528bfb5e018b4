/**
 * @module `conn3x_postgresql_database`: a database, with its owner and extensions.
 *
 * Faults of its peers that it avoids: "new encoding is incompatible with the template" until `template0` is named; `utf-8` and
 * `UTF8` taken for different; a changed locale that replaces the database and its data; a stopped server taken for a database
 * that is gone; names with quotes or `=` that break the statement or the connection.
 *
 * Reported in ReinerNippes/nextcloud#121, geerlingguy/ansible-role-postgresql#151.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName } from "../../framework/name-id.ts";
import { observedSettings, unmetSettings } from "../../framework/observed-settings.ts";
import { guarded, lastingObstacle, unknownNames } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { execute } from "../shared/client.ts";
import { droppable, droppingDatabase } from "../shared/droppable.ts";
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
import { forgetOnOtherServer, idOnServer } from "../shared/settings.ts";
import { postgresqlDatabaseSchema as schema } from "./schema.ts";

interface DatabaseFacts extends PostgresqlServer {
  /** The settings that can be altered; undefined where it does not exist. */
  readonly database?: PlainObject;
  /** The settings that are fixed when it is created. */
  readonly fixed?: PlainObject;
  /** Extensions; asked only where some are wanted. */
  readonly installed?: readonly string[];
  readonly available?: readonly string[];
}

const presentDatabase: StepKind<DatabaseFacts, PlainObject | null> = {
  role: "step",
  name: "postgresql_database",
  type: "conn3x_postgresql_database",
  example: `step "shop_database" {
  postgresql_database {
    name       = "shop"
    owner      = "shop"
    encoding   = "UTF8"
    extensions = ["pg_trgm"]
  }
}`,
  schema,
  id: idOnServer(["name"], ({ name }) => String(name)),
  imported: importName,
  facts: postgresqlFacts(["name", "extensions"], query),
  isOurs: ({ database }) => database !== undefined,
  observe: ({ database, installed = [] }, object) =>
    observedSettings(schema, object, {
      ...database,
      extensions: stringsOf(object.extensions).filter((name) => installed.includes(name)),
    }),
  plan: forgetOnOtherServer(schema),
  keepsUnlessAsked: true,
  exclusive: oneAtATime,
  ...guarded<DatabaseFacts>({
    noun: "database",
    obstacles,
    operate,
    remove: (prior, { database }) =>
      execute(psql, prior, "drop the database", database ? [`DROP DATABASE ${identifier(prior.name)};`] : []),
  }),
};

export const postgresqlDatabaseKind = droppable(
  presentDatabase,
  droppingDatabase(/^(?:postgres|template[01])$/),
);

function query({ name, extensions }: PlainObject): string {
  const itself = selectJson(
    {
      database: jsonObject({ owner: "pg_get_userbyid(datdba)", connection_limit: "datconnlimit" }),
      fixed: jsonObject({ encoding: "pg_encoding_to_char(encoding)", locale: "datcollate" }),
    },
    `FROM pg_database WHERE datname = ${literal(name)}`,
  );
  if (stringsOf(extensions).length === 0) return itself;
  return `${itself}
${selectJson({ available: "ARRAY(SELECT name FROM pg_available_extensions)" })}
${inDatabase(name, selectJson({ installed: "ARRAY(SELECT extname FROM pg_extension)" }))}`;
}

function obstacles(
  want: PlainObject,
  { database, fixed = {}, roles, databases, available = [] }: DatabaseFacts,
): readonly Diagnostic[] {
  return [
    ...unknownNames("owner", "role", stringsOf([want.owner!]), roles),
    ...unknownNames("template", "database", database ? [] : stringsOf([want.template!]), databases),
    ...unknownNames("extensions", "extension", stringsOf(want.extensions), available),
    ...unmetSettings(schema, want, fixed).map((name) =>
      lastingObstacle(
        name,
        "in-place-update-unsupported",
        "Database cannot be changed in place",
        `Its ${name} is ${fixed[name]}, and PostgreSQL cannot change that. Set ${name} to that, or restore a dump into a new database.`,
      ),
    ),
  ];
}

function operate(want: PlainObject, { database, installed = [] }: DatabaseFacts): readonly Operation[] {
  const alterations = unmetSettings(schema, want, database ?? {}).map((setting) =>
    setting === "owner" ? `OWNER TO ${identifier(want.owner)}` : `CONNECTION LIMIT ${want.connection_limit}`,
  );
  const missing = without(stringsOf(want.extensions), installed);
  return execute(psql, want, `${database ? "alter" : "create"} the database`, [
    ...(database ? [] : [create(want)]),
    ...alterations.map((alteration) => `ALTER DATABASE ${identifier(want.name)} ${alteration};`),
    ...(missing.length === 0 ? [] : [connect(want.name), "SET search_path = public;"]),
    ...missing.map((name) => `CREATE EXTENSION IF NOT EXISTS ${identifier(name)} CASCADE;`),
  ]);
}

function create({ name, owner, encoding, locale, template, connection_limit: limit }: PlainObject): string {
  const options = [
    `TEMPLATE ${identifier(template ?? (encoding || locale ? "template0" : "template1"))}`,
    owner && `OWNER ${identifier(owner)}`,
    encoding && `ENCODING ${literal(encoding)}`,
    locale && `LC_COLLATE ${literal(locale)} LC_CTYPE ${literal(locale)}`,
    limit !== null && `CONNECTION LIMIT ${limit}`,
  ];
  return `CREATE DATABASE ${identifier(name)} ${options.filter(Boolean).join(" ")};`;
}

/**
 * @module The `conn3x_mysql_database` kind, which manages a MySQL or MariaDB database.
 *
 * It avoids these bugs of similar tools:
 * - The character set of an existing database is ignored.
 * - `utf8` is always reported as a change, because the server calls it `utf8mb3`.
 * - `my_app` is assumed to exist because `my-app` does.
 * - The host needs a Python database driver.
 *
 * See ansible/ansible#10093, #8419.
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
  onRemoveKeepByDefault,
  type Planned,
  type Problems,
  reportUnknownNames,
  type Stored,
  string,
} from "../../framework/index.ts";
import { execute, queryFacts } from "../shared/client.ts";
import {
  databaseDataLoss,
  droppableState,
  isDropped,
  observeDropped,
  protectSystemDatabase,
  reportUnlessDropped,
  unlessRefused,
} from "../shared/dropping.ts";
import {
  badMysqlName,
  columnsOf,
  identifier,
  literal,
  mysql,
  mysqlLogin,
  rowsByTag,
} from "../shared/mysql.ts";
import { badName, idOnServer, loginNames, type ServerIdentity } from "../shared/settings.ts";

const spelled = (name: string): string => name.toLowerCase().replace(/^utf8(?=_|$)/, "utf8mb3");

/**
 * Declares the `character_set` or `collation` setting. Neither is computed, because changing one also changes the
 * other.
 */
const textRule = (description: string) =>
  string({
    optional: true,
    observed: true,
    description,
    equivalent: (a, b) => spelled(a) === spelled(b),
    check: badName(64),
  });

type DatabaseSettings = typeof databaseSettings;

const databaseSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the database.",
    check: badMysqlName(64),
  }),
  character_set: textRule(
    "The default character set for new tables, such as `utf8mb4`. Existing tables are not converted. If omitted, the server chooses the character set.",
  ),
  collation: textRule(
    "The default collation for new tables, such as `utf8mb4_unicode_ci`. If omitted, the server chooses the collation.",
  ),
  state: droppableState(
    "the database is dropped with all of its data, even if Conn3x did not create it. System databases cannot be dropped.",
  ),
  ...mysqlLogin,
  on_remove: onRemoveKeepByDefault("the database is dropped with all of its data"),
};

interface DatabaseFacts extends ServerIdentity {
  /** The database's current settings, or undefined if the database does not exist. */
  readonly database: { readonly character_set: string; readonly collation: string } | undefined;
  readonly characterSets: readonly string[];
  readonly collations: readonly string[];
  /** Whether the server compares database names case-insensitively, because `lower_case_table_names` is set. */
  readonly ignoresCase: boolean;
}

const querySettings = ["name", ...loginNames] as const;

type Subject = Pick<Stored<DatabaseSettings>, (typeof querySettings)[number]>;

const databaseFacts = queryFacts(mysql, {
  subject: (settings: Planned<DatabaseSettings>) => knownSettings(settings, querySettings),
  common: `SELECT 'set', CHARACTER_SET_NAME FROM information_schema.CHARACTER_SETS;
SELECT 'collation', COALESCE(/*M!101001 FULL_COLLATION_NAME, */ COLLATION_NAME) FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY;
SELECT 'case', @@lower_case_table_names;`,
  parseCommon(rows) {
    const tagged = rowsByTag(rows);
    return {
      characterSets: tagged("set").flat().map(spelled),
      collations: tagged("collation").flat().map(spelled),
      ignoresCase: tagged("case").some(([mode]) => mode !== "0"),
    };
  },
  each: ({ name }: Subject) =>
    `SELECT DEFAULT_CHARACTER_SET_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${literal(name)};`,
  parse: (rows, server) => ({
    ...server,
    database: rows.map(columnsOf).map(([set = "", collation = ""]) => ({ character_set: set, collation }))[0],
  }),
});

export const mysqlDatabaseKind = defineStep({
  name: "mysql_database",
  description: "Manages a MySQL or MariaDB database.",
  example: `step "wiki_database" {
  mysql_database {
    name      = "wiki"
    collation = "utf8mb4_unicode_ci"
  }
}`,
  settings: databaseSettings,
  occupies: {
    id: idOnServer<DatabaseSettings, DatabaseFacts>(
      ["name"],
      ({ name }) => name,
      ({ name }, { ignoresCase }) => (ignoresCase ? name.toLowerCase() : name),
    ),
  },
  read: {
    query: databaseFacts,
    exists: ({ settings, facts }) => isDropped(settings) || facts.database !== undefined,
    values: ({ settings, facts: { database } }) =>
      isDropped(settings)
        ? observeDropped(database !== undefined)
        : observedValues(databaseSettings, settings, database ?? {}),
    onFailure: reportUnlessDropped("database"),
  },
  preconditions: ({ planned, facts }) =>
    isDropped(planned) ? checkDrop(planned, facts) : checkTextRules(planned, facts),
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
): readonly Diagnostic[] =>
  database ? protectSystemDatabase(/^(?:mysql|sys|(?:information|performance)_schema)$/i, name) : [];

const checkTextRules = (
  planned: Planned<DatabaseSettings>,
  { characterSets, collations }: DatabaseFacts,
): Problems => [
  ...reportUnknownNames(
    "character_set",
    "character set",
    knownStrings([planned.character_set]).map(spelled),
    characterSets,
  ),
  ...reportUnknownNames("collation", "collation", knownStrings([planned.collation]).map(spelled), collations),
];

const dropDatabase = (settings: Subject, { database }: DatabaseFacts): readonly Operation[] =>
  execute(
    mysql,
    settings,
    "drop the database",
    database ? [`DROP DATABASE ${identifier(settings.name)};`] : [],
  );

function createOrAlter(
  desired: Desired<DatabaseSettings>,
  { database }: DatabaseFacts,
): readonly Operation[] {
  if (database && findUnmetSettings(databaseSettings, desired, database).length === 0) return [];
  const { name, character_set: set, collation } = desired;
  const verb = database ? "alter" : "create";
  const options = [
    set && `CHARACTER SET ${literal(set)}`,
    collation && `COLLATE ${literal(collation)}`,
  ].filter(Boolean);
  return execute(mysql, desired, `${verb} the database`, [
    `${verb.toUpperCase()} DATABASE ${identifier(name)} ${options.join(" ")};`,
  ]);
}

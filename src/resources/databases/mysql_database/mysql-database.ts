/**
 * @module The `conn3x_mysql_database` step, which manages a MySQL or MariaDB database.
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
  independentBatch,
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
import { claimDropped, claimOnServer, claimPresumedDatabase } from "../shared/claims.ts";
import { defineSqlQuery, executeSql } from "../shared/client.ts";
import {
  databaseDataLoss,
  droppableState,
  isDropped,
  observeDropped,
  protectSystemDatabase,
  refuseOnProblems,
  reportUnlessDropped,
} from "../shared/drop-hooks.ts";
import {
  groupRowsByTag,
  mysql,
  mysqlLogin,
  mysqlNameValidator,
  parseColumns,
  quoteIdentifier,
  quoteLiteral,
} from "../shared/mysql.ts";
import {
  createServerIdHooks,
  type DatabaseServerIdentity,
  loginSettingNames,
  nameValidator,
} from "../shared/settings.ts";

const normaliseCharsetName = (name: string): string => name.toLowerCase().replace(/^utf8(?=_|$)/, "utf8mb3");

/**
 * Declares the `character_set` or `collation` setting. They are not marked as computed, because changing one makes
 * MySQL change the other, so a value carried over from the state would be wrong.
 */
const charsetSetting = (description: string) =>
  string({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description,
    equivalent: (a, b) => normaliseCharsetName(a) === normaliseCharsetName(b),
    check: nameValidator(64),
  });

type DatabaseSettings = typeof databaseSettings;

const databaseSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the database.",
    check: mysqlNameValidator(64),
  }),
  character_set: charsetSetting(
    "The default character set for new tables, such as `utf8mb4`. Existing tables are not converted. If omitted, the server chooses it.",
  ),
  collation: charsetSetting(
    "The default collation for new tables, such as `utf8mb4_unicode_ci`. If omitted, the server chooses it.",
  ),
  state: droppableState(
    "the database is dropped with all of its data, even if Conn3x did not create it. System databases cannot be dropped.",
  ),
  ...mysqlLogin,
  on_remove: onRemoveKeepByDefault("the database is dropped with all of its data"),
};

interface DatabaseFacts extends DatabaseServerIdentity {
  /** The database's current settings, or undefined if the database does not exist. */
  readonly database: { readonly character_set: string; readonly collation: string } | undefined;
  readonly characterSets: readonly string[];
  readonly collations: readonly string[];
  /** Whether the server compares database names case-insensitively, because `lower_case_table_names` is set. */
  readonly ignoresCase: boolean;
}

const querySettings = ["name", ...loginSettingNames] as const;

type MysqlDatabaseQueryKey = Pick<Stored<DatabaseSettings>, (typeof querySettings)[number]>;

const databaseFacts = defineSqlQuery(mysql, {
  subject: (settings: Planned<DatabaseSettings>) => knownSettings(settings, querySettings),
  common: `SELECT 'set', CHARACTER_SET_NAME FROM information_schema.CHARACTER_SETS;
SELECT 'collation', COALESCE(/*M!101001 FULL_COLLATION_NAME, */ COLLATION_NAME) FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY;
SELECT 'case', @@lower_case_table_names;`,
  parseCommon(rows) {
    const tagged = groupRowsByTag(rows);
    return {
      characterSets: tagged("set").flat().map(normaliseCharsetName),
      collations: tagged("collation").flat().map(normaliseCharsetName),
      ignoresCase: tagged("case").some(([mode]) => mode !== "0"),
    };
  },
  each: ({ name }: MysqlDatabaseQueryKey) =>
    `SELECT DEFAULT_CHARACTER_SET_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${quoteLiteral(name)};`,
  parse: (rows, server) => ({
    ...server,
    database: rows
      .map(parseColumns)
      .map(([set = "", collation = ""]) => ({ character_set: set, collation }))[0],
  }),
});

export const mysqlDatabaseKind = defineStep({
  name: "mysql_database",
  inImage: "refuse",
  description: "Manages a MySQL or MariaDB database.",
  example: `step "wiki_database" {
  mysql_database {
    name      = "wiki"
    collation = "utf8mb4_unicode_ci"
  }
}`,
  settings: databaseSettings,
  occupies: {
    id: createServerIdHooks<DatabaseSettings, DatabaseFacts>(
      ["name"],
      ({ name }) => name,
      ({ name }, { ignoresCase }) => (ignoresCase ? name.toLowerCase() : name),
    ),
    claims: ({ settings, realNames }) => [
      ...claimOnServer(
        settings,
        realNames,
        settings.state === "absent" ? [claimDropped(`database:${settings.name}`)] : [],
      ),
      claimPresumedDatabase("MySQL", settings, realNames),
    ],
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
    isDropped(planned) ? checkDrop(planned, facts) : checkCharsetAndCollation(planned, facts),
  apply: ({ desired, facts }) =>
    isDropped(desired) ? dropDatabase(desired, facts) : createOrAlter(desired, facts),
  delete: ({ prior, facts }) =>
    isDropped(prior) ? [] : refuseOnProblems(checkDrop(prior, facts), dropDatabase(prior, facts)),
  removal: { dataLoss: databaseDataLoss },
  import: nameImport,
  execution: {
    batch: independentBatch("MySQL databases", ({ name }: Stored<DatabaseSettings>) => name.toLowerCase()),
  },
});

const checkDrop = (
  { name }: { readonly name: string },
  { database }: DatabaseFacts,
): readonly Diagnostic[] =>
  database ? protectSystemDatabase(/^(?:mysql|sys|(?:information|performance)_schema)$/i, name) : [];

const checkCharsetAndCollation = (
  planned: Planned<DatabaseSettings>,
  { characterSets, collations }: DatabaseFacts,
): Problems => [
  ...reportUnknownNames(
    "character_set",
    "character set",
    knownStrings([planned.character_set]).map(normaliseCharsetName),
    characterSets,
  ),
  ...reportUnknownNames(
    "collation",
    "collation",
    knownStrings([planned.collation]).map(normaliseCharsetName),
    collations,
  ),
];

const dropDatabase = (settings: MysqlDatabaseQueryKey, { database }: DatabaseFacts): readonly Operation[] =>
  executeSql(
    mysql,
    settings,
    "drop the database",
    database ? [`DROP DATABASE ${quoteIdentifier(settings.name)};`] : [],
  );

function createOrAlter(
  desired: Desired<DatabaseSettings>,
  { database }: DatabaseFacts,
): readonly Operation[] {
  if (database && findUnmetSettings(databaseSettings, desired, database).length === 0) return [];
  const { name, character_set: set, collation } = desired;
  const verb = database ? "alter" : "create";
  const options = [
    set && `CHARACTER SET ${quoteLiteral(set)}`,
    collation && `COLLATE ${quoteLiteral(collation)}`,
  ].filter(Boolean);
  return executeSql(mysql, desired, `${verb} the database`, [
    `${verb.toUpperCase()} DATABASE ${quoteIdentifier(name)} ${options.join(" ")};`,
  ]);
}

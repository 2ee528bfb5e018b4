/**
 * @module `conn3x_mysql_database`: a database of MySQL or MariaDB.
 *
 * Faults of its peers that it avoids: the character set of an existing database is ignored; `utf8` differs for ever from the
 * `utf8mb3` that the server reports; `my_app` is taken to exist because `my-app` does; a driver for Python needed on the host.
 *
 * Reported in ansible/ansible#10093, #8419.
 */

import type { PlainObject } from "../../../values/plain.ts";
import { string } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName } from "../../framework/name-id.ts";
import { observedSettings, unmetSettings } from "../../framework/observed-settings.ts";
import { guarded, unknownNames } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { hostResource, onRemoveUnused, presence } from "../../framework/settings.ts";
import { execute, queryFacts } from "../shared/client.ts";
import { droppable, droppingDatabase } from "../shared/droppable.ts";
import {
  badMysqlName,
  columnsOf,
  identifier,
  literal,
  mysql,
  mysqlLogin,
  rowsByTag,
} from "../shared/mysql.ts";
import { badName, idOnServer } from "../shared/settings.ts";

const spelled = (name: string): string => name.toLowerCase().replace(/^utf8(?=_|$)/, "utf8mb3");

/** Not computed: each of the two changes with the other. */
const textRule = (describe: string) =>
  string({
    optional: true,
    observed: true,
    describe,
    equivalent: (a, b) => spelled(a) === spelled(b),
    check: badName(64),
  });

const schema = hostResource("A database of MySQL or MariaDB.", {
  name: string({ required: true, identity: true, describe: "Its name.", check: badMysqlName(64) }),
  character_set: textRule(
    "Default for new tables, such as `utf8mb4`; existing ones are not converted. Unset: the server's choice.",
  ),
  collation: textRule("Default for new tables, such as `utf8mb4_unicode_ci`. Unset: the server's choice."),
  state: presence(
    "the database is dropped with all of its data, whoever made it. The server's own databases are refused.",
  ),
  ...mysqlLogin,
  on_remove: onRemoveUnused("the database is dropped with all of its data"),
});

interface DatabaseFacts {
  /** Its observed settings; undefined where it does not exist. */
  readonly database: PlainObject | undefined;
  readonly characterSets: readonly string[];
  readonly collations: readonly string[];
  /** Whether the server compares database names without case, because of `lower_case_table_names`. */
  readonly ignoresCase: boolean;
}

const id = idOnServer(["name"], ({ name }) => String(name));

function canonicalId(object: PlainObject, facts: unknown): string {
  const name = String(object.name);
  return id.canonical!(
    { ...object, name: (facts as DatabaseFacts).ignoresCase ? name.toLowerCase() : name },
    facts,
  );
}

const presentDatabase: StepKind<DatabaseFacts, PlainObject | null> = {
  role: "step",
  name: "mysql_database",
  type: "conn3x_mysql_database",
  example: `step "wiki_database" {
  mysql_database {
    name      = "wiki"
    collation = "utf8mb4_unicode_ci"
  }
}`,
  schema,
  id: { ...id, canonical: canonicalId },
  imported: importName,
  facts: queryFacts(mysql, {
    settings: ["name"],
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
    each: ({ name }) =>
      `SELECT DEFAULT_CHARACTER_SET_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${literal(name)};`,
    parse: (rows, server) => ({
      ...server,
      database: rows
        .map(columnsOf)
        .map(([set = "", collation = ""]) => ({ character_set: set, collation }))[0],
    }),
  }),
  isOurs: ({ database }) => database !== undefined,
  observe: ({ database = {} }, object) => observedSettings(schema, object, database),
  keepsUnlessAsked: true,
  ...guarded<DatabaseFacts>({
    noun: "database",
    obstacles: (want, { characterSets, collations }) => [
      ...unknownNames(
        "character_set",
        "character set",
        stringsOf([want.character_set!]).map(spelled),
        characterSets,
      ),
      ...unknownNames("collation", "collation", stringsOf([want.collation!]).map(spelled), collations),
    ],
    operate,
    remove: (prior, { database }) =>
      execute(
        mysql,
        prior,
        "drop the database",
        database ? [`DROP DATABASE ${identifier(prior.name)};`] : [],
      ),
  }),
};

export const mysqlDatabaseKind = droppable(
  presentDatabase,
  droppingDatabase(/^(?:mysql|sys|(?:information|performance)_schema)$/i),
);

function operate(want: PlainObject, { database }: DatabaseFacts): readonly Operation[] {
  if (database && unmetSettings(schema, want, database).length === 0) return [];
  const { name, character_set: set, collation } = want;
  const verb = database ? "alter" : "create";
  const options = [
    set && `CHARACTER SET ${literal(set)}`,
    collation && `COLLATE ${literal(collation)}`,
  ].filter(Boolean);
  return execute(mysql, want, `${verb} the database`, [
    `${verb.toUpperCase()} DATABASE ${identifier(name)} ${options.join(" ")};`,
  ]);
}

/**
 * @module `conn3x_mysql_grant`: the privileges of an account at one level: the server, a database or a table.
 *
 * Faults of its peers that it avoids: `ALL` on `*.*` is "changed" on every run (ansible/ansible#63403), and so is a privilege
 * that the server lists under another name; everything is revoked before it is granted again, or in other databases too; a
 * misspelt user is created by the grant, without a password.
 */

import type { PlainObject } from "../../../values/plain.ts";
import { string } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { observedSettings } from "../../framework/observed-settings.ts";
import { guarded, obstacle, unknownNames } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { hostResource, onRemove } from "../../framework/settings.ts";
import { sameSet } from "../../framework/string-sets.ts";
import { execute } from "../shared/client.ts";
import {
  account,
  accountHost,
  badMysqlName,
  hostOfAccount,
  identifier,
  mysql,
  mysqlLogin,
  parseAccount,
} from "../shared/mysql.ts";
import { expandPrivileges, privilegeSettings, unknownPrivileges, without } from "../shared/privileges.ts";
import { idOnServer } from "../shared/settings.ts";
import { type GrantFacts, grantFacts, grantIdentity, levelOf } from "./facts.ts";

const schema = hostResource(
  "The privileges of one MySQL or MariaDB account on the server, a database or a table. Imported as `USER[@HOST]/DATABASE/TABLE`, with `*` for all.",
  {
    user: string({
      required: true,
      identity: true,
      describe: "User name of the account.",
      check: badMysqlName(128),
    }),
    host: accountHost,
    database: string({
      required: true,
      identity: true,
      describe:
        "The database, or `*` for the whole server. Without `table` it is a pattern, as in GRANT: `_` and `%` are wildcards unless a backslash precedes them.",
      check: badMysqlName(64),
    }),
    table: string({
      optional: true,
      identity: true,
      standard: "*",
      describe: "One table. Default `*`: all of the database.",
      check: badMysqlName(64),
    }),
    ...privilegeSettings,
    ...mysqlLogin,
    on_remove: onRemove,
  },
);

const accountName = (grant: PlainObject): string => `${grant.user}@${hostOfAccount(grant)}`;

export const mysqlGrantKind: StepKind<GrantFacts, PlainObject | null> = {
  role: "step",
  name: "mysql_grant",
  type: "conn3x_mysql_grant",
  example: `step "wiki_access" {
  mysql_grant {
    user       = "www-data"
    database   = "wiki"
    privileges = ["SELECT", "INSERT", "UPDATE", "DELETE"]
  }
}`,
  schema,
  id: idOnServer(
    grantIdentity,
    (grant) => `${accountName(grant)} on ${grant.database}.${grant.table ?? "*"}`,
  ),
  importForm: "USER@HOST/DATABASE/TABLE, with * for all",
  imported(identity) {
    // From the end: a host may have a netmask after a slash.
    const [, who = "", database = "", table = ""] = /^\/(.*)\/(.*)\/(.*)$/.exec(identity) ?? [];
    const { name, ...host } = parseAccount(who);
    return { user: name, ...host, database, table };
  },
  check: ({ database, table }) =>
    database === "*" && typeof table === "string" && table !== "*"
      ? [
          obstacle(
            "table",
            "table-requires-database",
            "Table without a database",
            "A table is in one database: name that, or remove table.",
          ),
        ]
      : [],
  facts: grantFacts,
  isOurs: (facts, grant) =>
    facts.held.length > 0 ||
    (facts.accounts.includes(accountName(grant)) && wantedPrivileges(grant, facts).length === 0),
  observe: (facts, grant) =>
    observedSettings(schema, grant, {
      grant_option: facts.hasGrantOption,
      ...(!sameSet(facts.held, wantedPrivileges(grant, facts)) && { privileges: facts.held }),
    }),
  isThere: ({ held }) => held.length > 0,
  asFound: ["privileges", "grant_option"],
  ...guarded<GrantFacts>({
    noun: "grant",
    obstacles: (grant, facts) => [
      ...unknownNames("user", "account", [accountName(grant)], facts.accounts),
      ...unknownPrivileges(without(wantedPrivileges(grant, facts), facts.held), facts.all),
    ],
    operate,
    remove: (prior, facts) => operate({ ...prior, privileges: [], grant_option: false }, facts),
  }),
};

/** MariaDB's names since 10.5. */
const aliases = {
  "REPLICATION CLIENT": "BINLOG MONITOR",
  "REPLICATION REPLICA": "REPLICATION SLAVE",
  "REPLICA MONITOR": "SLAVE MONITOR",
};

/** USAGE is the word for none. */
const wantedPrivileges = ({ privileges }: PlainObject, { all }: GrantFacts): readonly string[] =>
  without(expandPrivileges(privileges, all, aliases), ["USAGE"]);

function operate(grant: PlainObject, facts: GrantFacts): readonly Operation[] {
  const { held, hasGrantOption } = facts;
  const wanted = wantedPrivileges(grant, facts);
  const passesOn = grant.grant_option === true;
  const database = identifier(grant.database);
  const target = { USER: "*.*", SCHEMA: `${database}.*`, TABLE: `${database}.${identifier(grant.table)}` }[
    levelOf(grant)
  ];
  // MySQL keeps the option for each of its dynamic privileges (BACKUP_ADMIN): they gain and lose it only by being granted again.
  const renewed = hasGrantOption && !passesOn ? wanted.filter((name) => /^\w+_\w+$/.test(name)) : [];
  const granted = passesOn && !hasGrantOption ? ["USAGE", ...wanted] : without(wanted, held);
  const revoked = [
    ...without(held, wanted),
    ...renewed,
    ...(hasGrantOption && !passesOn ? ["GRANT OPTION"] : []),
  ];
  const who = account(grant.user, grant);
  const statement = (verb: string, names: readonly string[], end: string) =>
    names.length === 0 ? [] : [`${verb} ${names.join(", ")} ON ${target} ${end};`];
  return execute(mysql, grant, "change the privileges", [
    ...statement("GRANT", granted, `TO ${who}${passesOn ? " WITH GRANT OPTION" : ""}`),
    ...statement("REVOKE", revoked, `FROM ${who}`),
    ...statement("GRANT", renewed, `TO ${who}`),
  ]);
}

/**
 * @module The `conn3x_mysql_grant` kind, which manages an account's privileges on the whole server, a database or a
 * table.
 *
 * It avoids these bugs of similar tools:
 * - `ALL` on `*.*` is reported as a change on every run (ansible/ansible#63403), as is a privilege that the server
 *   lists under a different name.
 * - All privileges are revoked before they are granted again, sometimes in other databases as well.
 * - A grant to a misspelt user creates that user without a password.
 */

import {
  type Desired,
  defineStep,
  definiteValue,
  errorAt,
  isSameSet,
  type Operation,
  observedValues,
  type Planned,
  reportReadFailure,
  reportUnknownNames,
} from "../../framework/index.ts";
import { execute } from "../shared/client.ts";
import { account, hostOfAccount, identifier, mysql, parseAccount } from "../shared/mysql.ts";
import { expandPrivileges, unknownPrivileges, without } from "../shared/privileges.ts";
import { idOnServer } from "../shared/settings.ts";
import { type GrantFacts, grantFacts, grantIdentity, levelOf } from "./facts.ts";
import { type GrantSettings, grantSettings } from "./schema.ts";

/** Formats the grantee as `USER@HOST`. `host` is part of the id, so it is always known when the server is read. */
const accountName = ({ user, host }: Pick<Planned<GrantSettings>, "user" | "host">): string =>
  `${user}@${hostOfAccount({ host: definiteValue(host) ?? "" })}`;

export const mysqlGrantKind = defineStep({
  name: "mysql_grant",
  description:
    "Manages the privileges of one MySQL or MariaDB account on the whole server, a database or a table. The import ID is `USER[@HOST]/DATABASE/TABLE`, where `*` stands for all databases or tables.",
  example: `step "wiki_access" {
  mysql_grant {
    user       = "www-data"
    database   = "wiki"
    privileges = ["SELECT", "INSERT", "UPDATE", "DELETE"]
  }
}`,
  settings: grantSettings,
  validate: ({ config: { database, table } }) =>
    database === "*" && typeof table === "string" && table !== "*"
      ? [
          errorAt(
            "table",
            "table-requires-database",
            "Table requires a database",
            'The setting "table" cannot be used with database = "*". Set "database" to the database that contains the table, or remove "table".',
          ),
        ]
      : [],
  occupies: {
    id: idOnServer<GrantSettings>(
      grantIdentity,
      (grant) => `${accountName(grant)} on ${grant.database}.${grant.table}`,
    ),
  },
  read: {
    query: grantFacts,
    exists: ({ settings, facts }) =>
      facts.held.length > 0 ||
      (facts.accounts.includes(accountName(settings)) && wantedPrivileges(settings, facts).length === 0),
    isPresent: ({ facts }) => facts.held.length > 0,
    values: ({ settings, facts }) =>
      observedValues(grantSettings, settings, {
        grant_option: facts.hasGrantOption,
        ...(!isSameSet(facts.held, wantedPrivileges(settings, facts)) && { privileges: facts.held }),
      }),
    onFailure: reportReadFailure("grant"),
  },
  preconditions: ({ planned, facts }) => [
    ...reportUnknownNames("user", "account", [accountName(planned)], facts.accounts),
    ...unknownPrivileges(without(wantedPrivileges(planned, facts), facts.held), facts.all),
  ],
  apply: ({ desired, facts }) => changePrivileges(desired, facts),
  delete: ({ prior, facts }) => changePrivileges({ ...prior, privileges: [], grant_option: false }, facts),
  import: {
    format: "USER@HOST/DATABASE/TABLE, with * for all databases or tables",
    parse({ id }) {
      // The id is split from its end, because a host may have a netmask after a slash.
      const [, who = "", database = "", table = ""] = /^\/(.*)\/(.*)\/(.*)$/.exec(id) ?? [];
      const { name, host } = parseAccount(who);
      return { user: name, host, database, table };
    },
  },
});

/** The names that MariaDB 10.5 and newer report for privileges that have an alias. */
const aliases = {
  "REPLICATION CLIENT": "BINLOG MONITOR",
  "REPLICATION REPLICA": "REPLICATION SLAVE",
  "REPLICA MONITOR": "SLAVE MONITOR",
};

/**
 * Returns the configured privileges with `ALL` and aliases expanded. `USAGE` is dropped, because it means "no
 * privileges".
 */
const wantedPrivileges = (
  { privileges }: Pick<Planned<GrantSettings>, "privileges">,
  { all }: GrantFacts,
): readonly string[] => without(expandPrivileges(privileges, all, aliases), ["USAGE"]);

function changePrivileges(grant: Desired<GrantSettings>, facts: GrantFacts): readonly Operation[] {
  const { held, hasGrantOption } = facts;
  const wanted = wantedPrivileges(grant, facts);
  const passesOn = grant.grant_option;
  const database = identifier(grant.database);
  const target = { USER: "*.*", SCHEMA: `${database}.*`, TABLE: `${database}.${identifier(grant.table)}` }[
    levelOf(grant)
  ];
  // MySQL stores the grant option separately for each dynamic privilege, such as BACKUP_ADMIN. Those privileges must be
  // granted again to add or remove the option.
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

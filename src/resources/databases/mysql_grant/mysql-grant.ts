/**
 * @module The `conn3x_mysql_grant` step, which manages an account's privileges on the whole server, a database or a
 * table.
 *
 * It avoids these bugs of similar tools:
 * - `ALL` on `*.*` is reported as a change on every run (ansible/ansible#63403), as is a privilege that the server
 *   lists under a different name.
 * - All privileges are revoked before they are granted again, sometimes in other databases as well.
 * - A grant on `shop_a` also covers `shopxa`.
 * - A grant to a misspelt user creates that user without a password.
 */

import {
  type Desired,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  excerpt,
  independentBatch,
  isSameSet,
  knownStrings,
  type Operation,
  observedValues,
  type Planned,
  reportUnknownNames,
  type Stored,
  warningAt,
} from "../../framework/index.ts";
import { claimExisting, claimOnServer } from "../shared/claims.ts";
import { executeSql } from "../shared/client.ts";
import { refuseOnProblems, reportServerFailure } from "../shared/drop-hooks.ts";
import { getAccountHost, mysql, parseAccount, quoteAccount, quoteIdentifier } from "../shared/mysql.ts";
import {
  expandPrivileges,
  grantRemoval,
  reportUnknownPrivileges,
  subtractNames,
  warnOfColumnPrivileges,
  warnOfIndirectPrivileges,
} from "../shared/privileges.ts";
import { createServerIdHooks, type DatabaseServerIdentity, lockoutErrorAt } from "../shared/settings.ts";
import { type GrantFacts, getGrantLevel, grantFacts, grantIdentity } from "./facts.ts";
import { type GrantSettings, grantSettings } from "./schema.ts";

/**
 * Formats the MySQL account as `USER@HOST`. `host` is never an unknown value here, because it is part of the resource
 * ID.
 */
const formatAccountName = ({ user, host }: Pick<Planned<GrantSettings>, "user" | "host">): string =>
  `${user}@${getAccountHost({ host: definiteValue(host) ?? "" })}`;

export const mysqlGrantKind = defineStep({
  name: "mysql_grant",
  inImage: "refuse",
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
    id: createServerIdHooks<GrantSettings, GrantFacts & DatabaseServerIdentity>(
      grantIdentity,
      (grant) => `${formatAccountName(grant)} on ${grant.database}.${grant.table}`,
      (grant, { spelling }) => `${formatAccountName(grant)} on ${spelling}.${grant.table}`,
    ),
    claims: ({ settings, realNames }) =>
      knownStrings(settings.privileges).length === 0
        ? []
        : claimOnServer(settings, realNames, claimExisting("account", [formatAccountName(settings)], "user")),
  },
  read: {
    query: grantFacts,
    exists: ({ settings, facts }) =>
      facts.held.length > 0 ||
      (facts.accounts.includes(formatAccountName(settings)) &&
      getDesiredPrivileges(settings, facts).length === 0
        ? "empty"
        : false),
    values: ({ settings, facts }) =>
      observedValues(grantSettings, settings, {
        grant_option: facts.hasGrantOption,
        ...(!isSameSet(facts.held, getDesiredPrivileges(settings, facts)) && { privileges: facts.held }),
      }),
    warnings: ({ settings, facts, isIgnored }) =>
      isIgnored("privileges") ? [] : findWarnings(settings, facts),
    onFailure: reportServerFailure("grant"),
  },
  preconditions: ({ planned, known, facts, isIgnored }) => [
    ...(known === undefined
      ? []
      : checkOwnAccount(
          {
            ...known,
            ...(isIgnored("privileges") && { privileges: facts.held }),
            ...(isIgnored("grant_option") && { grant_option: facts.hasGrantOption }),
          },
          facts,
        )),
    ...reportUnknownNames("user", "account", [formatAccountName(planned)], facts.accounts),
    ...reportUnknownPrivileges(subtractNames(getDesiredPrivileges(planned, facts), facts.held), facts.all),
  ],
  plan: {
    // The refresh has already checked an existing step.
    check: ({ known, prior, facts }) => (known && prior === undefined ? findWarnings(known, facts) : []),
  },
  apply: ({ desired, facts }) => changePrivileges(desired, facts),
  delete: ({ prior, facts, ownership }) => {
    const revoked = { ...prior, privileges: [], grant_option: false };
    const mayWiden = prior.on_remove === "delete" || ownership.keepsAccess;
    const problems = [...checkOwnAccount(revoked, facts), ...(mayWiden ? [] : checkHiddenGrants(facts))];
    return refuseOnProblems(problems, changePrivileges(revoked, facts));
  },
  removal: grantRemoval,
  execution: {
    batch: independentBatch(
      "MySQL grants",
      ({ user, database }: Stored<GrantSettings>) => `${user} ${database.toLowerCase()}`,
    ),
  },
  import: {
    format: "USER@HOST/DATABASE/TABLE, with * for all databases or tables",
    parse({ id }) {
      // Split the import ID from the right, because the host part may itself contain a slash, as in
      // `10.0.0.0/255.0.0.0`.
      const [, grantee = "", database = "", table = ""] = /^\/(.*)\/(.*)\/(.*)$/.exec(id) ?? [];
      const { name, host } = parseAccount(grantee);
      return { user: name, host, database, table };
    },
  },
});

/** Maps alternative privilege names to the names that MariaDB 10.5 and later report. */
const aliases = {
  "REPLICATION CLIENT": "BINLOG MONITOR",
  "REPLICATION REPLICA": "REPLICATION SLAVE",
  "REPLICA MONITOR": "SLAVE MONITOR",
};

/**
 * Returns the configured privileges with `ALL` and aliases expanded. `USAGE` is dropped, because it means "no
 * privileges".
 */
const getDesiredPrivileges = (
  { privileges }: Pick<Planned<GrantSettings>, "privileges">,
  { all }: GrantFacts,
): readonly string[] => subtractNames(expandPrivileges(privileges, all, aliases), ["USAGE"]);

/**
 * Returns an error if the step would revoke a privilege that Conn3x's own account could not grant to itself again. That
 * is any global privilege, and the access to the `mysql` database, which every refresh reads.
 */
function checkOwnAccount(grant: Desired<GrantSettings>, facts: GrantFacts): readonly Diagnostic[] {
  const { self, held, hasGrantOption } = facts;
  if (self?.account !== formatAccountName(grant)) return [];
  const revoked = subtractNames(held, getDesiredPrivileges(grant, facts));
  const isGlobal = getGrantLevel(grant) === "USER";
  const losesReads = grant.database === "mysql" && !self.readsAll && revoked.includes("SELECT");
  if (losesReads || (isGlobal && revoked.length > 0))
    return [lockoutErrorAt("privileges", "revoke privileges from")];
  return isGlobal && hasGrantOption && !grant.grant_option
    ? [lockoutErrorAt("grant_option", "revoke the grant option from")]
    : [];
}

/** Returns an error if the server would use a grant with more privileges once the step's grant is gone. */
function checkHiddenGrants({ hidden, held }: GrantFacts): readonly Diagnostic[] {
  const wider = hidden.find(({ privilege }) => held.length > 0 && !held.includes(privilege));
  if (wider === undefined) return [];
  const detail = `The account also has a grant on ${excerpt(quoteIdentifier(wider.database))}.*, which the server ignores for this database while the step's grant exists. The removal would give the account ${wider.privilege}. Revoke that grant first, or apply the step with on_remove = "keep" or "delete" before you remove it.`;
  return [errorAt("database", "removal-widens-access", "Removal would widen the account's access", detail)];
}

const warnOfWildcards = (database: string): Diagnostic =>
  warningAt(
    "database",
    "wildcard-database-grant",
    "Grant also applies to other databases",
    `The account has a grant on ${quoteIdentifier(database)}.*, in which "_" matches any character. Revoke that grant on the server, including its grant option, and apply again. Conn3x then grants the privileges on this database only, provided that the name has at most 64 characters with each "_" counted twice.`,
  );

function findWarnings(
  grant: Pick<Planned<GrantSettings>, "privileges" | "database">,
  facts: GrantFacts,
): readonly Diagnostic[] {
  const desired = getDesiredPrivileges(grant, facts);
  return [
    // Revoking a privilege on a table also revokes it on the columns.
    ...warnOfColumnPrivileges(facts.columns, [...desired, ...facts.held]),
    ...warnOfIndirectPrivileges(facts.indirect, desired),
    ...(facts.hasWildcardGrant ? knownStrings([grant.database]).map(warnOfWildcards) : []),
    // The server uses only the first grant that matches a database, so one with fewer privileges also matters.
    ...facts.otherSpellings
      .filter(({ held }) => !isSameSet(held, desired))
      .map(({ database, held }) =>
        warningAt(
          "database",
          "overlapping-database-grant",
          "Another grant applies to the same database",
          `The account also has a grant on ${excerpt(quoteIdentifier(database))}.* with different privileges (${held.join(", ") || "none"}). The two names differ only in the escaping of "_" or "%", so the server may use that grant instead of this one. Revoke that grant, or use its spelling in "database" to manage it.`,
        ),
      ),
  ];
}

function changePrivileges(grant: Desired<GrantSettings>, facts: GrantFacts): readonly Operation[] {
  const { held, hasGrantOption } = facts;
  const desired = getDesiredPrivileges(grant, facts);
  const withGrantOption = grant.grant_option;
  const database = quoteIdentifier(facts.spelling);
  const target = {
    USER: "*.*",
    SCHEMA: `${database}.*`,
    TABLE: `${database}.${quoteIdentifier(grant.table)}`,
  }[getGrantLevel(grant)];
  // MySQL stores the grant option separately for each dynamic privilege, such as BACKUP_ADMIN. Those privileges must be
  // granted again to add or remove the option.
  const renewed = hasGrantOption && !withGrantOption ? desired.filter((name) => /^\w+_\w+$/.test(name)) : [];
  const granted = withGrantOption && !hasGrantOption ? ["USAGE", ...desired] : subtractNames(desired, held);
  const revoked = [
    ...subtractNames(held, desired),
    ...renewed,
    ...(hasGrantOption && !withGrantOption ? ["GRANT OPTION"] : []),
  ];
  const grantee = quoteAccount(grant.user, grant);
  const statement = (verb: string, names: readonly string[], end: string) =>
    names.length === 0 ? [] : [`${verb} ${names.join(", ")} ON ${target} ${end};`];
  return executeSql(mysql, grant, "change the privileges", [
    ...statement("GRANT", granted, `TO ${grantee}${withGrantOption ? " WITH GRANT OPTION" : ""}`),
    ...statement("REVOKE", revoked, `FROM ${grantee}`),
    ...statement("GRANT", renewed, `TO ${grantee}`),
  ]);
}

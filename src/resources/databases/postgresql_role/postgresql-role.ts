/**
 * @module The `conn3x_postgresql_role` step, which manages a PostgreSQL role, its password, memberships and session
 * defaults.
 *
 * It avoids these bugs of similar tools:
 * - Every run reports a change with SCRAM (ansible/ansible#49878), with a hash as the password
 *   (community.postgresql#301), or if `pg_authid` is not readable.
 * - The password appears in the server's log.
 * - A `search_path` with several schemas is stored as a single name.
 * - The host needs a Python database driver.
 */

import {
  type ApplyRequest,
  type Desired,
  type Diagnostic,
  findUnmetSettings,
  independentBatch,
  knownEntries,
  knownStrings,
  nameImport,
  type Operation,
  observedValues,
  type PartialValues,
  type Planned,
  type Problems,
  reportUnknownNames,
  type Stored,
} from "../../framework/index.ts";
import { restoredLoginText } from "../shared/account-removal.ts";
import { claimDropped, claimExisting, claimOnServer } from "../shared/claims.ts";
import { executeSql } from "../shared/client.ts";
import { isDropped, observeDropped, refuseOnProblems, reportUnlessDropped } from "../shared/drop-hooks.ts";
import { isPasswordUnchanged } from "../shared/password.ts";
import { subtractNames } from "../shared/privileges.ts";
import { inTransaction, postgresqlLock, psql, quoteIdentifier, quoteLiteral } from "../shared/psql.ts";
import { createServerIdHooks, lockoutError, planServerDefaults } from "../shared/settings.ts";
import { definePostgresqlStep } from "../shared/standby.ts";
import { getRoleValues, type PostgresqlRoleQueryKey, type RoleFacts, roleFacts } from "./facts.ts";
import { buildInheritStatements, buildRevokeStatement } from "./memberships.ts";
import { checkOwnRole } from "./own-role.ts";
import { buildMarkStatement, isMarked, revokeAccess, roleRemoval } from "./removal.ts";
import { type RoleSettings, roleFlags, roleSettings } from "./schema.ts";
import { hashPassword, isHashOf } from "./scram.ts";

export const postgresqlRoleKind = definePostgresqlStep({
  name: "postgresql_role",
  inImage: "refuse",
  description:
    "Manages a PostgreSQL role, which can act as a user or a group. Settings that you omit keep their current values, or use PostgreSQL's defaults for a new role.",
  example: `step "shop_role" {
  postgresql_role {
    name      = "shop"
    login     = true
    superuser = false
    settings  = { statement_timeout = "30s" }
  }
}`,
  settings: roleSettings,
  occupies: {
    id: createServerIdHooks<RoleSettings>(["name"], ({ name }) => name),
    lock: postgresqlLock,
    claims: ({ settings, realNames }) =>
      claimOnServer(
        settings,
        realNames,
        settings.state === "absent"
          ? [claimDropped(`role:${settings.name}`)]
          : claimExisting("role", knownStrings(settings.member_of), "member_of"),
      ),
  },
  read: {
    query: roleFacts,
    exists: ({ settings, facts, isImport }) =>
      isDropped(settings) || (isMarked(facts) && !isImport ? "remains" : facts.role !== undefined),
    values: ({ settings, facts }) =>
      isDropped(settings)
        ? observeDropped(facts.role !== undefined)
        : observedValues(roleSettings, settings, getRoleValues(facts) ?? {}),
    secret: ({ facts }) => ({ fingerprint: facts.hash ?? "" }),
    onFailure: reportUnlessDropped("role"),
  },
  preconditions: ({ planned, facts }) =>
    isDropped(planned) ? checkDrop(planned, facts) : checkRole(planned, facts),
  plan: {
    modify: planServerDefaults(roleSettings),
    sideEffects({ planned, facts }) {
      if (isDropped(planned)) return facts.role && { text: ["drops the role"] };
      return isMarked(facts) && planned.login !== false ? { text: [restoredLoginText] } : undefined;
    },
  },
  apply: (request) =>
    isDropped(request.desired) ? dropRole(request.desired, request.facts) : createOrAlter(request),
  delete({ prior, facts, ownership }) {
    if (isDropped(prior)) return [];
    return prior.on_remove === "delete"
      ? refuseOnProblems(checkDrop(prior, facts), dropRole(prior, facts))
      : revokeAccess({ prior, facts, ownership });
  },
  removal: roleRemoval,
  import: nameImport,
  execution: { batch: independentBatch("PostgreSQL roles", ({ name }: Stored<RoleSettings>) => name) },
});

const checkDrop = ({ name }: { readonly name: string }, { role, self }: RoleFacts): readonly Diagnostic[] =>
  role !== undefined && name === self ? [lockoutError] : [];

const checkRole = (planned: Planned<RoleSettings>, facts: RoleFacts): Problems => [
  ...reportUnknownNames("member_of", "role", knownStrings(planned.member_of), facts.roles),
  ...(planned.name === facts.self ? checkOwnRole(planned, getRoleValues(facts) ?? {}) : []),
];

const dropRole = (settings: PostgresqlRoleQueryKey, { role }: RoleFacts): readonly Operation[] =>
  executeSql(psql, settings, "drop the role", role ? [`DROP ROLE ${quoteIdentifier(settings.name)};`] : []);

/**
 * The default attributes of a new PostgreSQL role. They are left out of CREATE ROLE statements, because a non-superuser
 * may be denied permission even for a default such as NOSUPERUSER.
 */
const newRoleDefaults: PartialValues<RoleSettings> = {
  ...Object.fromEntries(roleFlags.map(({ name }) => [name, name === "inherit"])),
  connection_limit: -1,
  valid_until: "infinity",
  member_of: [],
  settings: {},
};

function createOrAlter({
  desired: configured,
  facts,
  prior,
  changing,
}: ApplyRequest<RoleSettings, RoleFacts>): readonly Operation[] {
  const { password } = configured;
  const { role, hash, memberships = [] } = facts;
  const defaultLogin = role ? isMarked(facts) || null : password !== null;
  const desired = { ...configured, login: configured.login ?? defaultLogin };
  const name = quoteIdentifier(desired.name);
  const differing = findUnmetSettings(roleSettings, desired, getRoleValues(facts) ?? newRoleDefaults);
  const options = differing.flatMap((setting) => buildRoleOption(setting, desired));
  if (password !== null) {
    const isSet =
      role !== undefined &&
      (hash === undefined ? isPasswordUnchanged(prior, changing) : isHashOf(hash, password));
    if (!isSet) options.push(`PASSWORD ${quoteLiteral(hashPassword(password))}`);
  }
  const groups = knownStrings(differing.includes("member_of") ? desired.member_of : role?.member_of);
  const kept = memberships.filter(({ group }) => groups.includes(group));
  const statements = [
    ...(role && options.length === 0
      ? []
      : [`${role ? "ALTER" : "CREATE"} ROLE ${name} ${options.join(" ")};`]),
    ...(isMarked(facts) ? [buildMarkStatement(desired.name, facts, false)] : []),
    ...subtractNames(groups, knownStrings(role?.member_of)).map(
      (group) => `GRANT ${quoteIdentifier(group)} TO ${name};`,
    ),
    ...memberships.filter((one) => !kept.includes(one)).map((one) => buildRevokeStatement(name, one)),
    ...(differing.includes("inherit") ? buildInheritStatements(name, kept, desired.inherit === true) : []),
    ...(differing.includes("settings") ? buildSessionDefaultStatements(name, desired.settings) : []),
  ];
  return executeSql(psql, desired, `${role ? "alter" : "create"} the role`, inTransaction(statements));
}

/**
 * Returns the CREATE ROLE or ALTER ROLE clause for a setting, such as `CONNECTION LIMIT 5`. Returns an empty list for
 * settings that are applied separately.
 */
function buildRoleOption(setting: keyof RoleSettings, desired: Desired<RoleSettings>): readonly string[] {
  if (setting === "connection_limit") return [`CONNECTION LIMIT ${desired.connection_limit}`];
  if (setting === "valid_until")
    return [`VALID UNTIL ${quoteLiteral(desired.valid_until!.replace(/^[\d-]+$/, "$&T00:00:00Z"))}`];
  return roleFlags
    .filter(({ name }) => name === setting)
    .map(({ name, keyword }) => (desired[name] ? keyword : `NO${keyword}`));
}

/**
 * Matches list-valued parameters such as `search_path` (GUC_LIST_QUOTE). A plain SET would store `'a, b'` as a single
 * element, so they are set with FROM CURRENT, which stores the list verbatim.
 */
const listParameter = /^(?:search_path|temp_tablespaces|\w+_preload_libraries)$/i;

const buildSessionDefaultStatements = (
  role: string,
  settings: Desired<RoleSettings>["settings"],
): readonly string[] => [
  `ALTER ROLE ${role} RESET ALL;`,
  ...knownEntries(settings).map(([name, value]) =>
    listParameter.test(name)
      ? `SELECT pg_catalog.set_config(${quoteLiteral(name)}, ${quoteLiteral(value)}, true); ALTER ROLE ${role} SET ${name} FROM CURRENT;`
      : `ALTER ROLE ${role} SET ${quoteIdentifier(name)} = ${quoteLiteral(value)};`,
  ),
];

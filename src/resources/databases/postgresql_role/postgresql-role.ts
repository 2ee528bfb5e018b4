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
  defineStep,
  findUnmetSettings,
  independentBatch,
  knownEntries,
  knownSettings,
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
import { claimDropped, claimExisting, claimOnServer } from "../shared/claims.ts";
import { executeSql } from "../shared/client.ts";
import { isDropped, observeDropped, refuseOnProblems, reportUnlessDropped } from "../shared/drop-hooks.ts";
import { isPasswordUnchanged } from "../shared/password.ts";
import { subtractNames } from "../shared/privileges.ts";
import {
  jsonObject,
  type PostgresqlServerFacts,
  postgresqlFacts,
  postgresqlLock,
  psql,
  quoteIdentifier,
  quoteLiteral,
  selectJson,
} from "../shared/psql.ts";
import {
  createServerIdHooks,
  lockoutError,
  loginSettingNames,
  planServerDefaults,
} from "../shared/settings.ts";
import { checkOwnRole } from "./own-role.ts";
import { type RoleSettings, roleFlags, roleSettings } from "./schema.ts";
import { hashPassword, isHashOf } from "./scram.ts";

interface RoleFacts extends PostgresqlServerFacts {
  /** The role's current settings, or undefined if the role does not exist. */
  readonly role?: PartialValues<RoleSettings>;
  /**
   * The role's password hash, or an empty string if it has no password. It is undefined if Conn3x lacks permission to
   * read `pg_authid`, which is common with managed database services.
   */
  readonly hash?: string;
}

const querySettings = ["name", ...loginSettingNames] as const;

type PostgresqlRoleQueryKey = Pick<Stored<RoleSettings>, (typeof querySettings)[number]>;

export const postgresqlRoleKind = defineStep({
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
    query: postgresqlFacts<RoleFacts, PostgresqlRoleQueryKey, Planned<RoleSettings>>(
      (settings) => knownSettings(settings, querySettings),
      buildRoleQuery,
    ),
    exists: ({ settings, facts }) => isDropped(settings) || facts.role !== undefined,
    values: ({ settings, facts: { role } }) =>
      isDropped(settings)
        ? observeDropped(role !== undefined)
        : observedValues(roleSettings, settings, role ?? {}),
    secret: ({ facts }) => ({ fingerprint: facts.hash ?? "" }),
    onFailure: reportUnlessDropped("role"),
  },
  preconditions: ({ planned, facts }) =>
    isDropped(planned) ? checkDrop(planned, facts) : checkRole(planned, facts),
  plan: {
    modify: planServerDefaults(roleSettings),
    sideEffects: ({ planned, facts }) =>
      isDropped(planned) && facts.role ? { text: ["drops the role"] } : undefined,
  },
  apply: (request) =>
    isDropped(request.desired) ? dropRole(request.desired, request.facts) : createOrAlter(request),
  delete: ({ prior, facts }) =>
    isDropped(prior) ? [] : refuseOnProblems(checkDrop(prior, facts), dropRole(prior, facts)),
  import: nameImport,
  execution: { batch: independentBatch("PostgreSQL roles", ({ name }: Stored<RoleSettings>) => name) },
});

const checkDrop = ({ name }: { readonly name: string }, { role, self }: RoleFacts): readonly Diagnostic[] =>
  role !== undefined && name === self ? [lockoutError] : [];

const checkRole = (planned: Planned<RoleSettings>, { roles, self, role }: RoleFacts): Problems => [
  ...reportUnknownNames("member_of", "role", knownStrings(planned.member_of), roles),
  ...(planned.name === self ? checkOwnRole(planned, role ?? {}) : []),
];

const dropRole = (settings: PostgresqlRoleQueryKey, { role }: RoleFacts): readonly Operation[] =>
  executeSql(psql, settings, "drop the role", role ? [`DROP ROLE ${quoteIdentifier(settings.name)};`] : []);

function buildRoleQuery({ name }: PostgresqlRoleQueryKey): string {
  const role = jsonObject({
    ...Object.fromEntries(roleFlags.map(({ name, column }) => [name, column])),
    connection_limit: "rolconnlimit",
    valid_until: `coalesce(to_char(rolvaliduntil AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), rolvaliduntil::text, 'infinity')`,
    member_of:
      "ARRAY(SELECT DISTINCT pg_get_userbyid(roleid) FROM pg_auth_members WHERE member = r.oid ORDER BY 1)",
    settings:
      "(SELECT coalesce(jsonb_object_agg(option_name, option_value), '{}') FROM pg_options_to_table(rolconfig))",
  });
  return `${selectJson({ role }, `FROM pg_roles r WHERE rolname = ${quoteLiteral(name)}`)}
SELECT has_table_privilege('pg_authid', 'SELECT') AS readable \\gset
\\if :readable
${selectJson({ hash: "coalesce(rolpassword, '')" }, `FROM pg_authid WHERE rolname = ${quoteLiteral(name)}`)}
\\endif`;
}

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
  facts: { role, hash },
  prior,
  changing,
}: ApplyRequest<RoleSettings, RoleFacts>): readonly Operation[] {
  const { password } = configured;
  const desired = role ? configured : { ...configured, login: configured.login ?? password !== null };
  const name = quoteIdentifier(desired.name);
  const differing = findUnmetSettings(roleSettings, desired, role ?? newRoleDefaults);
  const options = differing.flatMap((setting) => buildRoleOption(setting, desired));
  if (password !== null) {
    const isSet =
      role !== undefined &&
      (hash === undefined ? isPasswordUnchanged(prior, changing) : isHashOf(hash, password));
    if (!isSet) options.push(`PASSWORD ${quoteLiteral(hashPassword(password))}`);
  }
  const statements = [
    ...(role && options.length === 0
      ? []
      : [`${role ? "ALTER" : "CREATE"} ROLE ${name} ${options.join(" ")};`]),
    ...(differing.includes("member_of")
      ? buildMembershipStatements(name, knownStrings(desired.member_of), knownStrings(role?.member_of))
      : []),
    ...(differing.includes("settings") ? buildSessionDefaultStatements(name, desired.settings) : []),
  ];
  return statements.length === 0
    ? []
    : executeSql(psql, desired, `${role ? "alter" : "create"} the role`, [
        "BEGIN;",
        ...statements,
        "COMMIT;",
      ]);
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

const buildMembershipStatements = (
  role: string,
  desired: readonly string[],
  present: readonly string[],
): readonly string[] => [
  ...subtractNames(desired, present).map((group) => `GRANT ${quoteIdentifier(group)} TO ${role};`),
  ...subtractNames(present, desired).map((group) => `REVOKE ${quoteIdentifier(group)} FROM ${role};`),
];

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

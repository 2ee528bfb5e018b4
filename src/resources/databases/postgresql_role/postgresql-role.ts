/**
 * @module `conn3x_postgresql_role`: a role, with its password, memberships and session defaults.
 *
 * Faults of its peers that it avoids: "changed" on every run with SCRAM (ansible/ansible#49878), with a hash as the password
 * (community.postgresql#301), or where `pg_authid` may not be read; the password in the server's log; a `search_path` of several
 * schemas stored as one name; a driver for Python needed on the host.
 */
import type { Changing } from "../../../revision/decide.ts";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName } from "../../framework/name-id.ts";
import { observedSettings, unmetSettings } from "../../framework/observed-settings.ts";
import { guarded, lastingObstacle, unknownNames } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { entriesOf, stringsOf } from "../../framework/plain-settings.ts";
import { execute } from "../shared/client.ts";
import { droppable } from "../shared/droppable.ts";
import { isPasswordUnchanged } from "../shared/password.ts";
import { without } from "../shared/privileges.ts";
import {
  identifier,
  jsonObject,
  literal,
  oneAtATime,
  type PostgresqlServer,
  postgresqlFacts,
  psql,
  selectJson,
} from "../shared/psql.ts";
import { forgetOnOtherServer, idOnServer, lockOut } from "../shared/settings.ts";
import { roleFlags, postgresqlRoleSchema as schema } from "./schema.ts";
import { hashPassword, isHashOf } from "./scram.ts";

interface RoleFacts extends PostgresqlServer {
  /** Its observed settings; undefined where it does not exist. */
  readonly role?: PlainObject;
  /** Empty without a password; undefined where the login may not read it, as on managed servers. */
  readonly hash?: string;
}

const presentRole: StepKind<RoleFacts, PlainObject | null> = {
  role: "step",
  name: "postgresql_role",
  type: "conn3x_postgresql_role",
  example: `step "shop_role" {
  postgresql_role {
    name      = "shop"
    login     = true
    superuser = false
    settings  = { statement_timeout = "30s" }
  }
}`,
  schema,
  id: idOnServer(["name"], ({ name }) => String(name)),
  imported: importName,
  facts: postgresqlFacts(["name"], query),
  isOurs: ({ role }) => role !== undefined,
  observe: ({ role = {} }, object) => observedSettings(schema, object, role),
  fingerprint: ({ hash = "" }) => hash,
  plan: forgetOnOtherServer(schema),
  keepsUnlessAsked: true,
  exclusive: oneAtATime,
  ...guarded<RoleFacts>({
    noun: "role",
    obstacles: (want, { roles, self, role }) => [
      ...unknownNames("member_of", "role", stringsOf(want.member_of), roles),
      ...(want.name === self && endsLogin(want) ? [lockOut] : []),
      ...(want.name === self && want.superuser === false && role?.superuser === true ? [selfDemotion] : []),
    ],
    operate,
    remove: (prior, { role }) =>
      execute(psql, prior, "drop the role", role ? [`DROP ROLE ${identifier(prior.name)};`] : []),
  }),
};

export const postgresqlRoleKind = droppable(presentRole, {
  text: "drops the role",
  obstacles: ({ name }, { self }) => (name === self ? [lockOut] : []),
});

const selfDemotion = lastingObstacle(
  "superuser",
  lockOut.code,
  lockOut.summary,
  "This step logs in as the role that it changes, and only a superuser can undo superuser = false. Name another superuser in login_user.",
);

const endsLogin = ({ login, password, login_password: current }: PlainObject): boolean =>
  login === false || (typeof password === "string" && typeof current === "string" && password !== current);

function query({ name }: PlainObject): string {
  const role = jsonObject({
    ...Object.fromEntries(roleFlags.map(({ name, column }) => [name, column])),
    connection_limit: "rolconnlimit",
    valid_until: `coalesce(to_char(rolvaliduntil AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), rolvaliduntil::text, 'infinity')`,
    member_of:
      "ARRAY(SELECT DISTINCT pg_get_userbyid(roleid) FROM pg_auth_members WHERE member = r.oid ORDER BY 1)",
    settings:
      "(SELECT coalesce(jsonb_object_agg(option_name, option_value), '{}') FROM pg_options_to_table(rolconfig))",
  });
  return `${selectJson({ role }, `FROM pg_roles r WHERE rolname = ${literal(name)}`)}
SELECT has_table_privilege('pg_authid', 'SELECT') AS readable \\gset
\\if :readable
${selectJson({ hash: "coalesce(rolpassword, '')" }, `FROM pg_authid WHERE rolname = ${literal(name)}`)}
\\endif`;
}

/** What CREATE ROLE makes. Only what differs is named, since a login that is no superuser may not even say NOSUPERUSER. */
const newRole: PlainObject = {
  ...Object.fromEntries(roleFlags.map(({ name }) => [name, name === "inherit"])),
  connection_limit: -1,
  valid_until: "infinity",
  member_of: [],
  settings: {},
};

function operate(
  configured: PlainObject,
  { role, hash }: RoleFacts,
  prior?: PlainObject,
  changing?: Changing,
): readonly Operation[] {
  const { password } = configured;
  const want: PlainObject = role
    ? configured
    : { ...configured, login: configured.login ?? password !== null };
  const name = identifier(want.name);
  const differing = unmetSettings(schema, want, role ?? newRole);
  const options = differing.flatMap((setting) => option(setting, want[setting]!));
  if (typeof password === "string") {
    const isSet =
      role !== undefined &&
      (hash === undefined ? isPasswordUnchanged(prior, changing) : isHashOf(hash, password));
    if (!isSet) options.push(`PASSWORD ${literal(hashPassword(password))}`);
  }
  const statements = [
    ...(role && options.length === 0
      ? []
      : [`${role ? "ALTER" : "CREATE"} ROLE ${name} ${options.join(" ")};`]),
    ...(differing.includes("member_of")
      ? memberships(name, stringsOf(want.member_of), stringsOf(role?.member_of))
      : []),
    ...(differing.includes("settings") ? sessionDefaults(name, want.settings) : []),
  ];
  return statements.length === 0
    ? []
    : execute(psql, want, `${role ? "alter" : "create"} the role`, ["BEGIN;", ...statements, "COMMIT;"]);
}

function option(setting: string, value: Plain): readonly string[] {
  if (setting === "connection_limit") return [`CONNECTION LIMIT ${value}`];
  if (setting === "valid_until")
    return [`VALID UNTIL ${literal(String(value).replace(/^[\d-]+$/, "$&T00:00:00Z"))}`];
  return roleFlags
    .filter(({ name }) => name === setting)
    .map(({ keyword }) => (value ? keyword : `NO${keyword}`));
}

const memberships = (
  role: string,
  wanted: readonly string[],
  present: readonly string[],
): readonly string[] => [
  ...without(wanted, present).map((group) => `GRANT ${identifier(group)} TO ${role};`),
  ...without(present, wanted).map((group) => `REVOKE ${identifier(group)} FROM ${role};`),
];

/** Parameters for which SET takes a literal as one element (GUC_LIST_QUOTE); FROM CURRENT stores the list as it is written. */
const listParameter = /^(?:search_path|temp_tablespaces|\w+_preload_libraries)$/i;

const sessionDefaults = (role: string, settings: Plain | undefined): readonly string[] => [
  `ALTER ROLE ${role} RESET ALL;`,
  ...entriesOf(settings).map(([name, value]) =>
    listParameter.test(name)
      ? `SELECT pg_catalog.set_config(${literal(name)}, ${literal(value)}, true); ALTER ROLE ${role} SET ${name} FROM CURRENT;`
      : `ALTER ROLE ${role} SET ${identifier(name)} = ${literal(value)};`,
  ),
];

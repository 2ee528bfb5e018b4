/** @module Reads PostgreSQL roles from the system catalogue. */
import { knownSettings, type PartialValues, type Planned, type Stored } from "../../framework/index.ts";
import {
  jsonObject,
  type PostgresqlServerFacts,
  postgresqlFacts,
  quoteLiteral,
  selectJson,
} from "../shared/psql.ts";
import { loginSettingNames } from "../shared/settings.ts";
import { type Membership, membershipsQuery } from "./memberships.ts";
import { type RoleSettings, roleFlags } from "./schema.ts";

export interface RoleFacts extends PostgresqlServerFacts {
  /** The role's current settings, or undefined if the role does not exist. */
  readonly role?: PartialValues<RoleSettings>;
  /**
   * The role's password hash, or an empty string if it has no password. It is undefined if Conn3x lacks permission to
   * read `pg_authid`, which is common with managed database services.
   */
  readonly hash?: string;
  readonly memberships?: readonly Membership[];
  readonly comment?: string | null;
}

const querySettings = ["name", ...loginSettingNames] as const;

export type PostgresqlRoleQueryKey = Pick<Stored<RoleSettings>, (typeof querySettings)[number]>;

export const roleFacts = postgresqlFacts<RoleFacts, PostgresqlRoleQueryKey, Planned<RoleSettings>>(
  (settings) => knownSettings(settings, querySettings),
  buildRoleQuery,
);

/** Returns the role's current settings. `inherit` is null if the role and one of its memberships disagree on it. */
export const getRoleValues = ({
  role,
  memberships = [],
}: RoleFacts): PartialValues<RoleSettings> | undefined =>
  role && memberships.some(({ inherits }) => inherits === !role.inherit) ? { ...role, inherit: null } : role;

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
  return `${selectJson({ role, memberships: membershipsQuery, comment: "shobj_description(oid, 'pg_authid')" }, `FROM pg_roles r WHERE rolname = ${quoteLiteral(name)}`)}
SELECT has_table_privilege('pg_authid', 'SELECT') AS readable \\gset
\\if :readable
${selectJson({ hash: "coalesce(rolpassword, '')" }, `FROM pg_authid WHERE rolname = ${quoteLiteral(name)}`)}
\\endif`;
}

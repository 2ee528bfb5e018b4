/**
 * @module Settings of `conn3x_postgresql_role`.
 */

import {
  bool,
  knownEntries,
  number,
  onRemoveKeepByDefault,
  isSameSet as sameNames,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { droppableState } from "../shared/drop-hooks.ts";
import { passwordSettings } from "../shared/password.ts";
import { postgresqlLogin, validateIdentifier } from "../shared/psql.ts";
import { integerValidator, serverDefaultFlags } from "../shared/settings.ts";
import { validatePassword } from "./scram.ts";

/** Boolean settings, each with its keyword in CREATE ROLE and its column in `pg_roles`. */
export const roleFlags = [
  { name: "login", keyword: "LOGIN", column: "rolcanlogin" },
  { name: "superuser", keyword: "SUPERUSER", column: "rolsuper" },
  { name: "create_database", keyword: "CREATEDB", column: "rolcreatedb" },
  { name: "create_role", keyword: "CREATEROLE", column: "rolcreaterole" },
  { name: "replication", keyword: "REPLICATION", column: "rolreplication" },
  { name: "bypass_rls", keyword: "BYPASSRLS", column: "rolbypassrls" },
  { name: "inherit", keyword: "INHERIT", column: "rolinherit" },
] as const;

const isTimestamp = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d(?:T\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d))?$/.test(text) && !Number.isNaN(Date.parse(text));

const listAssignments = (settings: Readonly<Record<string, string>>) =>
  knownEntries(settings).map(([name, value]) => `${name.toLowerCase()}=${value}`);

export type RoleSettings = typeof roleSettings;

export const roleSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the role. It is case-sensitive.",
    check: validateIdentifier,
  }),
  ...passwordSettings(
    "The password of the role, or its hash (`SCRAM-SHA-256$…` or `md5…`). Only a hash is sent to the host.",
    validatePassword,
  ),
  login: bool({
    ...serverDefaultFlags,
    description:
      "Whether the role can log in. If omitted, a new role can log in only if it has a `password`.",
  }),
  superuser: bool({
    ...serverDefaultFlags,
    description: "Whether the role is a superuser, which bypasses all permission checks.",
  }),
  create_database: bool({ ...serverDefaultFlags, description: "Whether the role can create databases." }),
  create_role: bool({ ...serverDefaultFlags, description: "Whether the role can create other roles." }),
  replication: bool({
    ...serverDefaultFlags,
    description: "Whether the role can open replication connections.",
  }),
  bypass_rls: bool({
    ...serverDefaultFlags,
    description: "Whether the role bypasses row-level security policies.",
  }),
  inherit: bool({
    ...serverDefaultFlags,
    description:
      "Whether the role inherits the privileges of the roles in `member_of` without using `SET ROLE`. From PostgreSQL 16, it also sets the `INHERIT` option of each membership.",
  }),
  connection_limit: number({
    ...serverDefaultFlags,
    description: "The maximum number of concurrent connections for the role. Use -1 for no limit.",
    check: integerValidator(-1),
  }),
  valid_until: string({
    ...serverDefaultFlags,
    description:
      "The time at which the role's password expires. It can be a date (meaning midnight UTC), an RFC 3339 timestamp, or `infinity`.",
    equivalent: (a, b) => Date.parse(a) === Date.parse(b),
    check: (text) =>
      text === "infinity" || isTimestamp(text)
        ? undefined
        : 'must be a date such as "2030-01-31", a timestamp such as "2030-01-31T12:00:00Z", or "infinity"',
  }),
  member_of: stringList({
    ...serverDefaultFlags,
    explicitOnly: true,
    description:
      "The complete list of roles that this role is a member of. Any other memberships are revoked, whoever granted them.",
    equivalent: sameNames,
    check: (names) => names.map(validateIdentifier).find(Boolean),
  }),
  settings: stringMap({
    ...serverDefaultFlags,
    description:
      'The role\'s session defaults for all databases, such as `{ search_path = "app, public" }`. Any defaults that are not listed are reset.',
    equivalent: (a, b) => sameNames(listAssignments(a), listAssignments(b)),
    check: (settings) =>
      Object.keys(settings).every((name) => /^\w+(?:\.\w+)*$/.test(name))
        ? undefined
        : "must have PostgreSQL parameter names as its keys",
  }),
  state: droppableState("the role is dropped. This fails if the role still owns any objects."),
  ...postgresqlLogin,
  on_remove: {
    ...onRemoveKeepByDefault("the role is dropped"),
    description:
      "The effect of removing the step. By default, the role stays and leaves the roles in `member_of`. If Conn3x created the role and does not connect with it, the role also loses its login and all other memberships. With `keep`, the host is not changed. With `delete`, the role is dropped.",
  },
};

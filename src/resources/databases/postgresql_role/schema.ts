/**
 * @module Settings of `conn3x_postgresql_role`.
 */

import {
  bool,
  entriesOf,
  number,
  onRemoveUnused,
  sameSet as sameNames,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { droppableState } from "../shared/dropping.ts";
import { passwordSettings } from "../shared/password.ts";
import { badIdentifier, postgresqlLogin } from "../shared/psql.ts";
import { badCount, keptUnlessSet } from "../shared/settings.ts";
import { badPassword } from "./scram.ts";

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

const isTime = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d(?:T\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d))?$/.test(text) && !Number.isNaN(Date.parse(text));

const assignments = (settings: Readonly<Record<string, string>>) =>
  entriesOf(settings).map(([name, value]) => `${name.toLowerCase()}=${value}`);

export type RoleSettings = typeof roleSettings;

export const roleSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Its name, with letter case as written.",
    check: badIdentifier,
  }),
  ...passwordSettings(
    "The password, or its hash (`SCRAM-SHA-256$…`, `md5…`). Only a hash is sent to the host.",
    badPassword,
  ),
  login: bool({
    ...keptUnlessSet,
    description: "Whether it may log in. A new role may if it has a `password`.",
  }),
  superuser: bool({ ...keptUnlessSet, description: "Whether it may do everything." }),
  create_database: bool({ ...keptUnlessSet, description: "Whether it may create databases." }),
  create_role: bool({ ...keptUnlessSet, description: "Whether it may create roles." }),
  replication: bool({ ...keptUnlessSet, description: "Whether it may connect for replication." }),
  bypass_rls: bool({ ...keptUnlessSet, description: "Whether row-level security does not apply to it." }),
  inherit: bool({
    ...keptUnlessSet,
    description: "Whether it has the privileges of `member_of` without `SET ROLE`.",
  }),
  connection_limit: number({
    ...keptUnlessSet,
    description: "Most connections at a time; -1 for any number.",
    check: badCount(-1),
  }),
  valid_until: string({
    ...keptUnlessSet,
    description: "When its password expires: a date (midnight UTC), a time as in RFC 3339, or `infinity`.",
    equivalent: (a, b) => Date.parse(a) === Date.parse(b),
    check: (text) =>
      text === "infinity" || isTime(text)
        ? undefined
        : "must be like 2030-01-31, 2030-01-31T12:00:00Z or infinity",
  }),
  member_of: stringList({
    ...keptUnlessSet,
    description: "Exactly the roles that it is a member of.",
    equivalent: sameNames,
    check: (names) => names.map(badIdentifier).find(Boolean),
  }),
  settings: stringMap({
    ...keptUnlessSet,
    description: 'Exactly the defaults of its sessions in all databases: `{ search_path = "app, public" }`.',
    equivalent: (a, b) => sameNames(assignments(a), assignments(b)),
    check: (settings) =>
      Object.keys(settings).every((name) => /^\w+(?:\.\w+)*$/.test(name))
        ? undefined
        : "must have names of parameters as its keys",
  }),
  state: droppableState("the role is dropped, which fails while it owns anything."),
  ...postgresqlLogin,
  on_remove: onRemoveUnused("the role is dropped, which fails while it owns anything"),
};

/** @module Refuses the changes to a PostgreSQL role that would lock out a step that logs in with that role. */

import {
  type Diagnostic,
  knownEntries,
  knownStrings,
  type PartialValues,
  type Planned,
} from "../../framework/index.ts";
import { subtractNames } from "../shared/privileges.ts";
import { lockoutError, lockoutErrorAt } from "../shared/settings.ts";
import type { RoleSettings } from "./schema.ts";

/**
 * Returns an error for each planned change that Conn3x could not undo with the same login.
 *
 * @param role the current settings of the role that the step logs in with
 */
export function checkOwnRole(
  planned: Planned<RoleSettings>,
  role: PartialValues<RoleSettings>,
): readonly Diagnostic[] {
  const { login, password, login_password: current, connection_limit: limit, member_of: groups } = planned;
  if (
    login === false ||
    (typeof password === "string" && typeof current === "string" && password !== current)
  )
    return [lockoutError];
  const isLimited = role.superuser !== true;
  const turnsOff = (flag: "superuser" | "create_role" | "inherit") =>
    planned[flag] === false && role[flag] !== false;
  const leavesGroup =
    Array.isArray(groups) &&
    groups.length === knownStrings(groups).length &&
    subtractNames(knownStrings(role.member_of), knownStrings(groups)).length > 0;
  const changes: readonly (readonly [keyof RoleSettings, boolean, string])[] = [
    ["superuser", turnsOff("superuser"), "remove superuser status from"],
    ["create_role", isLimited && turnsOff("create_role"), "remove CREATEROLE from"],
    ["inherit", isLimited && turnsOff("inherit"), "remove the inherited privileges of"],
    ["member_of", isLimited && leavesGroup, "revoke a membership of"],
    // psql needs two connections to switch to another database.
    [
      "connection_limit",
      isLimited && (limit === 0 || limit === 1) && limit !== role.connection_limit,
      "allow fewer than two connections for",
    ],
    ["valid_until", expiresPassword(planned, role), "expire the password of"],
    [
      "settings",
      addsBlockingDefault(planned, role),
      "set a session default that can block the statements of",
    ],
  ];
  return changes.flatMap(([setting, applies, change]) => (applies ? [lockoutErrorAt(setting, change)] : []));
}

/** Checks whether the expiry moves into the past. It does not affect the default login, which uses peer authentication. */
function expiresPassword(planned: Planned<RoleSettings>, role: PartialValues<RoleSettings>): boolean {
  const isPast = (time: unknown) => typeof time === "string" && Date.parse(time) <= Date.now();
  const { login_user, login_password, login_host } = planned;
  const isPeer =
    login_user === null &&
    login_password === null &&
    knownStrings([login_host]).every((host) => host.startsWith("/"));
  return !isPeer && isPast(planned.valid_until) && !isPast(role.valid_until);
}

/** The session defaults that can stop a login or an ALTER ROLE statement, each with the pattern of such values. */
const blockingDefaults: readonly (readonly [name: RegExp, value: RegExp])[] = [
  [/^default_transaction_read_only$/i, /^(?:on|t|y|1)/i],
  [/^(?:role|session_authorization)$/i, /^(?!none$)/],
  // A library that cannot be loaded ends the session.
  [/^(?:session|local)_preload_libraries$/i, /\w/],
  // These are timeouts of less than a second.
  [
    /^(?:statement|transaction|idle_(?:in_transaction_)?session)_timeout$/i,
    /^(?:[1-9]\d{0,2} *(?:ms)?|\d+ *us)$/,
  ],
];

function addsBlockingDefault(
  { settings }: Planned<RoleSettings>,
  role: PartialValues<RoleSettings>,
): boolean {
  const current = new Map(
    knownEntries(role.settings ?? null).map(([name, value]) => [name.toLowerCase(), value]),
  );
  return knownEntries(settings).some(
    ([name, value]) =>
      current.get(name.toLowerCase()) !== value &&
      blockingDefaults.some(([names, values]) => names.test(name) && values.test(value)),
  );
}

/**
 * @module Reads the users and groups of a host from passwd(5) and group(5), and falls back to a directory service for
 * names that are not in those files.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { ResponseError } from "../fact-query.ts";
import type { Sections } from "../query-output-sections.ts";
import databaseLibrary from "./database.sh";

/** A user account on the host. */
export interface User {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly comment: string;
  readonly home: string;
  readonly shell: string;
  /** Whether the user is defined in `/etc/passwd` rather than in a directory service such as LDAP. */
  readonly isLocal: boolean;
}

/** A group on the host. */
export interface Group {
  readonly name: string;
  readonly gid: number;
  /** The names of the supplementary members. Users who have the group as their primary group are not included. */
  readonly members: readonly string[];
  readonly isLocal: boolean;
}

/** The users and groups of a host, keyed by name. */
export interface AccountDatabase {
  readonly users: ReadonlyMap<string, User>;
  readonly groups: ReadonlyMap<string, Group>;
  /** Returns the names of a user's local supplementary groups. */
  readonly groupsOf: (user: string) => readonly string[];
  readonly hasShadowUtils: boolean;
}

/**
 * Returns a script fragment that prints all local users and groups. It also looks up the given names in directory
 * services such as LDAP. The names must not contain white space.
 */
export const buildAccountsScript = (users: readonly string[], groups: readonly string[]): Script =>
  lines([
    raw(databaseLibrary),
    script`c3x_print_database passwd ${[...new Set(users)]}
c3x_print_database group ${[...new Set(groups)]}
c3x_programs usermod`,
  ]);

/**
 * Parses the output of {@link buildAccountsScript}.
 *
 * @throws ResponseError if the output contains no users
 */
export function parseAccounts(sections: Sections): AccountDatabase {
  const users = parseEntries(
    sections,
    "passwd",
    ([name = "", , uid, gid, comment = "", home = "", shell = ""]) => ({
      name,
      uid: Number(uid),
      gid: Number(gid),
      comment,
      home,
      shell,
    }),
  );
  const groups = parseEntries(sections, "group", ([name = "", , gid, members = ""]) => ({
    name,
    gid: Number(gid),
    members: members.split(",").filter((member) => member !== ""),
  }));
  if (users.size === 0) throw new ResponseError("could not be looked up: /etc/passwd is empty or unreadable");
  const memberships = Map.groupBy(
    [...groups.values()].flatMap(({ name, members, isLocal }) =>
      isLocal ? members.map((user) => ({ name, user })) : [],
    ),
    ({ user }) => user,
  );
  return {
    users,
    groups,
    groupsOf: (user) => (memberships.get(user) ?? []).map(({ name }) => name),
    hasShadowUtils: sections.hasProgram("usermod"),
  };
}

/**
 * Parses passwd or group entries into a map keyed by name. The first entry for a name wins, as in getpwnam(3). Comments
 * and NIS `+` lines are skipped because they have no numeric ID.
 */
function parseEntries<T>(sections: Sections, file: string, parse: (fields: readonly string[]) => T) {
  const byName = new Map<string, T & { readonly isLocal: boolean }>();
  for (const section of [file, `other-${file}`]) {
    for (const fields of sections.lines(section).map((line) => line.split(":"))) {
      const [name = "", , id = ""] = fields;
      if (/^\d+$/.test(id) && !byName.has(name))
        byName.set(name, { ...parse(fields), isLocal: section === file });
    }
  }
  return byName;
}

export const findGroupById = ({ groups }: AccountDatabase, gid: number): Group | undefined =>
  [...groups.values()].find((group) => group.gid === gid);

export const findUserById = ({ users }: AccountDatabase, uid: number): User | undefined =>
  [...users.values()].find((user) => user.uid === uid);

/** Returns the users whose primary group has the given GID. */
export const findUsersByPrimaryGroup = ({ users }: AccountDatabase, gid: number): readonly User[] =>
  [...users.values()].filter((user) => user.gid === gid);

/** Returns the names of all groups that a user belongs to, including the primary group. */
export function listUserGroups(database: AccountDatabase, name: string): readonly string[] {
  const user = database.users.get(name);
  const primary = user && findGroupById(database, user.gid);
  return [...(primary ? [primary.name] : []), ...database.groupsOf(name)];
}

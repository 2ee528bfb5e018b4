/**
 * @module The users and groups of a host: passwd(5) and group(5), and a directory service for the names that these lack.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { groupBy } from "../../../values/group-by.ts";
import { AnswerError } from "../reading.ts";
import type { Sections } from "../sections.ts";
import databaseLibrary from "./database.sh";

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly comment: string;
  readonly home: string;
  readonly shell: string;
  /** False for one of a directory service. */
  readonly isLocal: boolean;
}

export interface Group {
  readonly name: string;
  readonly gid: number;
  /** Without those whose primary group it is. */
  readonly members: readonly string[];
  readonly isLocal: boolean;
}

export interface Database {
  readonly users: ReadonlyMap<string, User>;
  readonly groups: ReadonlyMap<string, Group>;
  /** Names of a user's supplementary groups. */
  readonly groupsOf: (user: string) => readonly string[];
  readonly hasShadowUtils: boolean;
}

/** A part of `askSections`: all local users and groups, and the named ones wherever they are. Names have no white space. */
export const askDatabase = (users: readonly string[], groups: readonly string[]): Script =>
  lines([
    raw(databaseLibrary),
    script`c3x_print_database passwd ${[...new Set(users)]}
c3x_print_database group ${[...new Set(groups)]}
c3x_programs usermod`,
  ]);

/** @throws AnswerError when there are no users at all */
export function parseDatabase(sections: Sections): Database {
  const users = entries(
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
  const groups = entries(sections, "group", ([name = "", , gid, members = ""]) => ({
    name,
    gid: Number(gid),
    members: members.split(",").filter((member) => member !== ""),
  }));
  if (users.size === 0) throw new AnswerError("could not be looked up: /etc/passwd is empty or unreadable");
  const memberships = groupBy(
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

/** By name; the first line of a name counts, as in getpwnam(3). Comments and NIS's `+` lines have no id, and are skipped. */
function entries<T>(sections: Sections, file: string, parse: (fields: readonly string[]) => T) {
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

export const groupWithId = ({ groups }: Database, gid: number): Group | undefined =>
  [...groups.values()].find((group) => group.gid === gid);

export const userWithId = ({ users }: Database, uid: number): User | undefined =>
  [...users.values()].find((user) => user.uid === uid);

/** The users whose primary group it is. */
export const usersWithGroup = ({ users }: Database, gid: number): readonly User[] =>
  [...users.values()].filter((user) => user.gid === gid);

/** Names of all groups of a user, the primary one included. */
export function allGroupsOf(database: Database, name: string): readonly string[] {
  const user = database.users.get(name);
  const primary = user && groupWithId(database, user.gid);
  return [...(primary ? [primary.name] : []), ...database.groupsOf(name)];
}

/** @module Decides which memberships the removal of a `user` or `group` step revokes, and which ones must stay. */

import {
  type AccountDatabase,
  lines,
  listUserGroups,
  raw,
  type Script,
  type Sections,
  subtractStrings,
} from "../../../framework/index.ts";
import sshdSettingsLibrary from "../openssh/sshd-settings.sh";
import groupAccessScript from "./group-access.sh";

/** The access that groups grant on a host. Names of groups start with `%`, as in sudoers(5). */
export interface GroupAccess {
  /** Whether the step runs with the privileges to change accounts. */
  readonly isPrivileged: boolean;
  /** The name or UID of the user that Conn3x logs in as. */
  readonly login: string;
  /** The users and groups that may become root. */
  readonly sudo: readonly string[];
  /** Those among {@link sudo} that need no password. */
  readonly nopasswd: readonly string[];
  /** The groups in sshd's `AllowGroups`. */
  readonly ssh: readonly string[];
}

/** The groups that grant sudo or doas rights in the default configurations of Debian, RHEL, SUSE and Alpine. */
const adminGroups = ["%sudo", "%wheel", "%admin"];

export const groupAccessQuery: Script = lines([raw(sshdSettingsLibrary), raw(groupAccessScript)]);

export const parseGroupAccess = (sections: Sections): GroupAccess => ({
  isPrivileged: !sections.has("unprivileged"),
  login: sections.get("login") ?? "",
  sudo: [...adminGroups, ...sections.lines("sudo")],
  nopasswd: sections.lines("nopasswd"),
  ssh: sections.lines("ssh"),
});

export const isLoginUser = (name: string, { users }: AccountDatabase, { login }: GroupAccess): boolean =>
  login === name || login === String(users.get(name)?.uid);

/**
 * Returns the groups among `listed` that a user leaves. The login user stays in a group that is its only way to sudo or
 * through `AllowGroups`. If a group is needed in another way, the test of a new login rolls the removal back.
 */
export function selectRevocable(
  name: string,
  listed: readonly string[],
  database: AccountDatabase,
  access: GroupAccess,
): readonly string[] {
  const groups = access.isPrivileged ? database.groupsOf(name).filter((one) => listed.includes(one)) : [];
  if (!isLoginUser(name, database, access)) return groups;
  const others = [name, ...subtractStrings(listUserGroups(database, name), groups).map((one) => `%${one}`)];
  const needed = [access.ssh, ...(name === "root" ? [] : [access.sudo, access.nopasswd])].flatMap(
    (admitted) => (others.some((one) => admitted.includes(one)) ? [] : admitted),
  );
  return groups.filter((group) => !needed.includes(`%${group}`));
}

/** Completes a sentence about a membership that {@link selectRevocable} has left out. */
export const explainKeptMembership = ({ isPrivileged }: GroupAccess): string =>
  isPrivileged ? "because Conn3x's own login needs that" : "because the step does not run as root";

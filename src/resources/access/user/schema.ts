/**
 * @module Settings of `conn3x_user`.
 */

import {
  bool,
  checkAccountId,
  checkAccountName,
  each,
  hasLineBreak,
  isSameSet,
  normalizeSlashes,
  number,
  onRemoveKeepByDefault,
  presence,
  printablePath,
  type Show,
  string,
  stringList,
} from "../../framework/index.ts";

const dayLength = 86_400_000;

/** Converts `expires` to days since 1970-01-01 (UTC), as in shadow(5). Returns null for `never`, and NaN for an invalid date. */
export const expiryDay = (text: string): number | null =>
  text === "never" ? null : Date.parse(`${text}T00:00:00Z`) / dayLength;

export const expiryText = (day: number | null): string =>
  day === null ? "never" : (new Date(day * dayLength).toJSON()?.split("T")[0] ?? "never");

export const hasPassed = (day: number | null): boolean => day !== null && day * dayLength <= Date.now();

/**
 * Validates the setting `expires`. 1970-01-01 is rejected, because tools interpret day 0 as either "expired" or "never"
 * (shadow(5)).
 */
function badExpiry(text: string): string | undefined {
  const day = expiryDay(text);
  return day === null || (day > 0 && expiryText(day) === text)
    ? undefined
    : 'must be "never", or a date after 1970-01-01 such as "2030-12-31"';
}

const managed = { optional: true, observed: true } as const;
const choice = (description: string) => bool({ optional: true, hostEffect: false, description });

const badField = (text: string): string | undefined =>
  /[:\p{Cc}]/u.test(text) || hasLineBreak(text)
    ? "must not contain a colon, a line break or a control character"
    : undefined;

const badPath = (path: string, show: Show): string | undefined => printablePath(path, show) ?? badField(path);

export type UserSettings = typeof userSettings;

export const userSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The login name of the user.",
    check: checkAccountName,
  }),
  state: {
    ...presence("the account is deleted, and the settings that describe it are ignored."),
    inheritsHostValue: true,
  } as const,
  uid: number({
    ...managed,
    computed: true,
    description:
      "The numeric user ID (UID). If omitted, the host assigns one. The UID cannot be changed while the user has running processes. When it changes, files outside the home directory keep the old UID.",
    check: checkAccountId,
  }),
  group: string({
    ...managed,
    description:
      "The name of the primary group, which must already exist. If omitted, a new user is assigned the group with the same name as the user, which is created if necessary.",
    check: checkAccountName,
  }),
  groups: stringList({
    ...managed,
    description:
      "The supplementary groups of the user, which must already exist. The user is removed from all other supplementary groups unless `append` is set.",
    check: each(checkAccountName),
    equivalent: isSameSet,
  }),
  append: bool({
    optional: true,
    default: false,
    description:
      "Whether to keep the user in groups that `groups` does not list. If you remove a group from `groups`, the user is still removed from that group. Defaults to `false`.",
  }),
  comment: string({
    ...managed,
    description: "The full name or description of the user, which is stored in the GECOS field.",
    check: badField,
  }),
  home: string({
    ...managed,
    computed: true,
    description:
      "The path of the home directory. If omitted, the host's default is used. It cannot be changed while the user has running processes.",
    check: badPath,
    equivalent: (a, b) => normalizeSlashes(a) === normalizeSlashes(b),
  }),
  shell: string({ ...managed, description: "The absolute path of the login shell.", check: badPath }),
  password_hash: string({
    ...managed,
    sensitive: true,
    writeOnly: "password_intact",
    description:
      "The password hash in crypt(5) format, as printed by `openssl passwd -6`, or `*` for no password. The hash never appears in a plan, the state or the process list. With an external engine, this setting requires OpenTofu or Terraform 1.11 or newer. If omitted, a new user has no password but can log in with an SSH key. To set only the initial password, list this setting in `drift.ignore`.",
    check: (hash) =>
      /^(\*|\$\w+(\$[\w./=,+-]*){2,})$/.test(hash)
        ? undefined
        : 'must be "*" or a hash from "openssl passwd -6" without a trailing newline, not a plain-text password',
  }),
  password_intact: bool({
    computed: true,
    observed: true,
    follows: ["password_hash"],
    description:
      "Whether the account still has the `password_hash` that Conn3x set. It is null if `password_hash` is not set.",
  }),
  locked: bool({
    ...managed,
    description:
      "Whether the password is locked, as with `passwd -l`. If sshd uses PAM, the user can still log in with an SSH key. Use `expires` to block key logins as well.",
  }),
  expires: string({
    ...managed,
    description:
      "The date in UTC from which the account can no longer log in, such as `2030-12-31`, or `never`.",
    check: badExpiry,
  }),
  system: choice(
    "Whether a new user is assigned a UID from the range for system accounts. Defaults to `false`.",
  ),
  create_home: choice(
    "Whether to create the home directory of a new user from `/etc/skel`. Defaults to `true` unless `system` is set.",
  ),
  move_home: choice(
    "Whether to move the existing home directory when `home` changes. On hosts without `usermod`, such as Alpine, the new path must be on the same file system. On hosts with `usermod`, the move fails if the directory contains a mount point. The move always fails if another account uses the directory. Defaults to `false`.",
  ),
  allow_shared_home: choice(
    "Whether to allow a home directory that other users can create, replace or write to, such as a path in `/var/tmp` or in another user's directory. This also applies to the default home directory of a new user. Those users can then run code as this user. Conn3x never creates, moves or deletes such a directory. Defaults to `false`.",
  ),
  remove_home: choice(
    "Whether to delete the home directory together with the account. The deletion fails if the directory contains a mount point or the home directory of another account. Defaults to `false`.",
  ),
  on_remove: onRemoveKeepByDefault("the account is deleted"),
};

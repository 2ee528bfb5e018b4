/**
 * @module Settings of `conn3x_user`.
 */

import {
  badAccountId,
  badAccountName,
  bool,
  each,
  hasLineBreak,
  number,
  onRemoveUnused,
  presence,
  printablePath,
  type Show,
  sameSet,
  simplePath,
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

/** Day 0 is left out: shadow(5) says that tools read it both as "expired" and as "never". */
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
  name: string({ required: true, identity: true, description: "Login name.", check: badAccountName }),
  state: {
    ...presence("the account is deleted, and its other settings do not count."),
    inheritsHostValue: true,
  } as const,
  uid: number({
    ...managed,
    computed: true,
    description:
      "Its number. Unset: the host picks one. It cannot change while the user has processes, and files outside the home keep the old one.",
    check: badAccountId,
  }),
  group: string({
    ...managed,
    description:
      "Name of the primary group, which must exist. Unset: a new user gets the group of its own name, created if need be.",
    check: badAccountName,
  }),
  groups: stringList({
    ...managed,
    description:
      "Supplementary groups, which must exist. The user is removed from all others, unless `append` is set.",
    check: each(badAccountName),
    equivalent: sameSet,
  }),
  append: bool({
    optional: true,
    default: false,
    description:
      "Whether the user may be in more groups than `groups` names. A group that is taken off the list is still left. Default false.",
  }),
  comment: string({ ...managed, description: "Full name or description: the GECOS field.", check: badField }),
  home: string({
    ...managed,
    computed: true,
    description: "Home directory. Unset: the host's default. It cannot change while the user has processes.",
    check: badPath,
    equivalent: (a, b) => simplePath(a) === simplePath(b),
  }),
  shell: string({ ...managed, description: "Absolute path of the login shell.", check: badPath }),
  password_hash: string({
    ...managed,
    sensitive: true,
    writeOnly: "password_intact",
    description:
      "The password as crypt(5) hashes it (`openssl passwd -6`), or `*` for none. It is in no plan, state or process list; with other engines it needs OpenTofu or Terraform 1.11. Unset: a new user has no password and can log in by key. To set only a first password, name it in `drift.ignore`.",
    check: (hash) =>
      /^(\*|\$\w+(\$[\w./=,+-]*){2,})$/.test(hash)
        ? undefined
        : 'must be a hash as "openssl passwd -6" prints it, without a line end, or "*"; never the password itself',
  }),
  password_intact: bool({
    computed: true,
    observed: true,
    follows: ["password_hash"],
    description: "Whether the account still has the `password_hash` that was written. Null without one.",
  }),
  locked: bool({
    ...managed,
    description:
      "Whether the password is locked, as by `passwd -l`. Where sshd uses PAM, keys still work: `expires` stops those as well.",
  }),
  expires: string({
    ...managed,
    description: "The first day, in UTC, on which nobody can log in to it: `2030-12-31`, or `never`.",
    check: badExpiry,
  }),
  system: choice("Whether a new user gets a number from the system's range. Default false."),
  create_home: choice(
    "Whether a new user's home is created, from `/etc/skel`. Default: unless `system` is set.",
  ),
  move_home: choice(
    "Whether the old home is moved when `home` changes. Without `usermod`, as on Alpine, it must stay on the same file system. With `usermod`, a mount point in the home is an error. So is a home that another account uses. Default false.",
  ),
  allow_shared_home: choice(
    "Whether the home, also a new user's default one, may be a path that other users can create, replace or write to, such as one in `/var/tmp` or in another user's directory. Those users can then run code as this user. Such a `home` is never created, moved or deleted. Default false.",
  ),
  remove_home: choice(
    "Whether the home is deleted with the account. A mount point or another account's home in it is an error. Default false.",
  ),
  on_remove: onRemoveUnused("the account is deleted"),
};

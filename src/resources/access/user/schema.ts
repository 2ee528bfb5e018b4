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

const millisecondsPerDay = 86_400_000;

/** Converts `expires` to days since 1970-01-01 (UTC), as in shadow(5). Returns null for `never`, and NaN for an invalid date. */
export const parseExpiryDay = (text: string): number | null =>
  text === "never" ? null : Date.parse(`${text}T00:00:00Z`) / millisecondsPerDay;

export const formatExpiryDay = (day: number | null): string =>
  day === null ? "never" : (new Date(day * millisecondsPerDay).toJSON()?.split("T")[0] ?? "never");

export const today = (): number => Math.floor(Date.now() / millisecondsPerDay);

export const hasPassed = (day: number | null): boolean =>
  day !== null && day * millisecondsPerDay <= Date.now();

/**
 * The expiry days that mark an account as disabled by the removal of its step, depending on whether its password was already
 * locked. They are 1970-01-24 and 1970-01-25, whereas administrators use the days 0 and 1.
 */
export const disabledDays = { wasUnlocked: 23, wasLocked: 24 };

export const isDisabledDay = (day: number | null | undefined): boolean =>
  day === disabledDays.wasUnlocked || day === disabledDays.wasLocked;

/**
 * Validates the setting `expires`. 1970-01-01 is rejected, because tools interpret day 0 as either "expired" or "never"
 * (shadow(5)).
 */
function validateExpiry(text: string): string | undefined {
  const day = parseExpiryDay(text);
  if (isDisabledDay(day)) return "must be another date, because this one marks the account of a removed step";
  return day === null || (day > 0 && formatExpiryDay(day) === text)
    ? undefined
    : 'must be "never", or a date after 1970-01-01 such as "2030-12-31"';
}

const observedOptional = { optional: true, observed: true } as const;
const behaviourFlag = (description: string) => bool({ optional: true, hostEffect: false, description });

const ageingDays = (description: string) =>
  number({
    ...observedOptional,
    keepsOnHost: "value",
    description: `${description} \`-1\` turns this off.`,
    check: (days) =>
      Number.isInteger(days) && days >= -1 && days <= 99_999
        ? undefined
        : "must be a whole number from -1 to 99999",
  });

const validatePasswdField = (text: string): string | undefined =>
  /[:\p{Cc}]/u.test(text) || hasLineBreak(text)
    ? "must not contain a colon, a line break or a control character"
    : undefined;

const validatePasswdPath = (path: string, show: Show): string | undefined =>
  printablePath(path, show) ?? validatePasswdField(path);

export type UserSettings = typeof userSettings;

export const userSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The login name of the user.",
    check: checkAccountName,
  }),
  state: {
    ...presence(
      "the account is deleted with its crontab and its at jobs, and settings such as `shell` and `groups` are ignored.",
    ),
    inheritsHostValue: true,
  } as const,
  uid: number({
    affectsOtherSteps: true,
    ...observedOptional,
    computed: true,
    description:
      "The numeric user ID (UID). If omitted, the host assigns one that does not own the kept home directory of another account. The UID cannot be changed while the user has running processes. When it changes, files outside the home directory keep the old UID.",
    check: checkAccountId,
  }),
  group: string({
    ...observedOptional,
    keepsOnHost: "value",
    description:
      "The name of the primary group, which must already exist. If omitted, a new user's primary group has the same name as the user and is created if necessary.",
    check: checkAccountName,
  }),
  groups: stringList({
    ...observedOptional,
    description:
      "The supplementary groups of the user, which must already exist. The user is removed from all other supplementary groups unless `append` is set. If you delete this setting, the user is removed from the groups that it listed and stays in all others.",
    check: each(checkAccountName),
    equivalent: isSameSet,
  }),
  append: bool({
    optional: true,
    default: false,
    description:
      "Whether to keep the user in groups that `groups` does not list. Even if this is true, deleting a previously listed group from `groups` removes the user from that group. Defaults to `false`.",
  }),
  comment: string({
    userEditable: true,
    ...observedOptional,
    keepsOnHost: "value",
    description: "The full name or description of the user, which is stored in the GECOS field.",
    check: validatePasswdField,
  }),
  home: string({
    // Files such as .profile run as the user. Without `select`, the step would count as the manager of the directory.
    hostPath: { role: "managed", user: "name", select: (home: string) => [home] },
    affectsOtherSteps: true,
    ...observedOptional,
    computed: true,
    description:
      "The path of the home directory. If omitted, the host's default is used. It cannot be changed while the user has running processes.",
    check: validatePasswdPath,
    equivalent: (a, b) => normalizeSlashes(a) === normalizeSlashes(b),
  }),
  shell: string({
    userEditable: true,
    hostPath: false,
    ...observedOptional,
    keepsOnHost: "value",
    description: "The absolute path of the login shell.",
    check: validatePasswdPath,
  }),
  password_hash: string({
    ...observedOptional,
    sensitive: true,
    writeOnly: "password_intact",
    keepsOnHost: "value",
    description:
      "The password hash in crypt(5) format, as printed by `openssl passwd -6`, or `*` for no password. The hash never appears in a plan, the state or the process list. If omitted, a new user has no password but can log in with an SSH key.",
    check: (hash) =>
      /^(\*|\$\w+(\$[\w./=,+-]*){2,})$/.test(hash)
        ? undefined
        : 'must be "*" or a hash from "openssl passwd -6" without a trailing newline, not a plain-text password',
  }),
  password_intact: bool({
    userEditable: true,
    computed: true,
    observed: true,
    follows: ["password_hash"],
    description:
      "Whether the account still has the `password_hash` that Conn3x set. It is null if `password_hash` is not set, and stays true with `force_password_change` unless the password is empty.",
  }),
  force_password_change: bool({
    optional: true,
    description:
      "Whether `password_hash` is a temporary password that the user must change at the first login. The password that the user chooses is not drift, and an existing account that has another password keeps it. Changing `password_hash` resets the password and forces a change again. If you turn this setting off, `password_hash` is enforced again. Defaults to `false`.",
  }),
  password_max_days: ageingDays(
    "The number of days after its last change at which the password expires. If sshd uses PAM, an expired password also blocks logins with a key, even if the account has no password.",
  ),
  password_min_days: ageingDays(
    "The number of days that the user must wait between two password changes. shadow-utils 4.20 no longer supports this limit.",
  ),
  password_warn_days: ageingDays(
    "The number of days for which the user is warned before the password expires.",
  ),
  password_inactive_days: ageingDays(
    "The number of days for which the user can still log in to change an expired password.",
  ),
  locked: bool({
    ...observedOptional,
    keepsOnHost: "value",
    description:
      "Whether the password is locked, as with `passwd -l`. If sshd uses PAM, the user can still log in with an SSH key. Use `expires` to block key logins as well.",
  }),
  expires: string({
    ...observedOptional,
    keepsOnHost: "value",
    description:
      "The date on which the account expires, such as `2030-12-31`, or `never`. The user cannot log in on or after that date (UTC).",
    check: validateExpiry,
  }),
  system: behaviourFlag(
    "Whether a new user is assigned a UID from the range for system accounts. Defaults to `false`.",
  ),
  create_home: bool({
    ...observedOptional,
    isHarmlessEdit: (_, after) => after !== true,
    description:
      "Whether to create the home directory from `/etc/skel`. For a new user, it defaults to `true` unless `system` is set. When `home` changes, the default is `true` only for a UID from 1000 to 60000 without `system`. With an explicit `true`, the missing home of a local account is drift, unless it is `/nonexistent`.",
  }),
  move_home: behaviourFlag(
    "Whether to move the existing home directory when `home` changes. Defaults to `false`.",
  ),
  remove_home: behaviourFlag(
    "Whether to delete the home directory together with the account. A symbolic link or a directory that the user does not own is kept. The deletion fails if the directory contains a mount point or the home directory of another account. Defaults to `false`.",
  ),
  end_processes: behaviourFlag(
    "Whether to end the user's sessions and other processes when the account is deleted. The account expires first, so that the user cannot log in again. Defaults to `false`, in which case running processes prevent the deletion.",
  ),
  on_remove: {
    ...onRemoveKeepByDefault("the account is deleted"),
    description:
      "The effect of removing the step. By default, the user leaves the listed `groups`, and the account stays with its files. An account that Conn3x created is also expired and locked if it has a password or key, until a step declares it again. `delete` deletes the account, and `keep` changes nothing.",
  },
};

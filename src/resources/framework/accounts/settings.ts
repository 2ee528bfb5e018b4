/** @module Validation and helper functions for the resource types that manage users, groups and access to a host. */

import type { Claim } from "../../../model/claim.ts";
import { propertyKey } from "../../../model/key.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import type { Show } from "../../../values/schema/schema.ts";
import { Unknown } from "../../../values/value.ts";
import { knownStrings } from "../known-setting-values.ts";

/** The settings of a resource type that supports `state = "present"` and `state = "absent"`. */
interface PresentOrAbsentSettings {
  readonly state?: MaybeUnknown<string> | null;
}

/** Returns whether `state` is `absent`. */
export const isDesiredAbsent = ({ state }: PresentOrAbsentSettings): boolean => state === "absent";

/** Returns whether `state` is `absent`, or is only known after apply. */
export const mayBeDesiredAbsent = ({ state }: PresentOrAbsentSettings): boolean =>
  state === "absent" || state instanceof Unknown;

/** Returns a copy of the settings with `state` set to `absent`. */
export const asAbsent = <T extends PresentOrAbsentSettings>(
  settings: T,
): Omit<T, "state"> & { readonly state: "absent" } => ({ ...settings, state: "absent" });

/**
 * Validates a user or group name. It accepts the names that useradd(8) accepts, plus `@` for names from a directory
 * service.
 */
export const checkAccountName = (name: string, show: Show): string | undefined =>
  /^\w[\w.@-]*\$?$/.test(name) && !/^\d+$/.test(name)
    ? undefined
    : `must be a non-numeric name that consists of letters, digits, "_", "." and "-" and does not start with "-"${show(`, not ${JSON.stringify(name)}`)}`;

/** Validates a numeric user or group ID. The value 2³² − 1 is rejected because chown(2) treats it as "unchanged". */
export const checkAccountId = (id: number): string | undefined =>
  Number.isInteger(id) && id >= 0 && id < 2 ** 32 - 1
    ? undefined
    : "must be a whole number from 0 to 4294967294";

/**
 * Declares that the users or groups in a setting must exist on the host, so that the plan can check them. The setting
 * may hold one name or a list. Returns an empty list if `state` is `absent`.
 */
export const requireAccounts = <K extends string>(
  settings: NoInfer<
    PresentOrAbsentSettings & Readonly<Record<K, MaybeUnknown<string | readonly string[]> | null>>
  >,
  attribute: K,
  type: "user" | "group",
): readonly Claim[] => {
  const names: MaybeUnknown<string | readonly string[]> | null = settings[attribute];
  return isDesiredAbsent(settings)
    ? []
    : knownStrings([names].flat()).map((name) => needAccount(type, name, attribute));
};

/** Returns the home directory that a user has on most hosts. Use it when the user's passwd entry has not been read. */
export const conventionalHome = (user: string): string => (user === "root" ? "/root" : `/home/${user}`);

/** Returns the claim that a user or group exists, which the plan checks on the host. */
export const needAccount = (type: "user" | "group", name: string, setting: string): Claim => ({
  key: [`${type}:${name}`],
  role: "needs",
  setting,
});

/** Returns the claims of a step whose file is in the home directory of its user, unless it has a `path`. */
export const needUserAndHome = (
  settings: PresentOrAbsentSettings & Readonly<Record<"user" | "path", MaybeUnknown<string> | null>>,
): readonly Claim[] =>
  requireAccounts(settings, "user", "user").flatMap((user) =>
    settings.path === null ? [user, { ...user, key: propertyKey(user.key, "home files") }] : user,
  );

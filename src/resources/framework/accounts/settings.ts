/**
 * @module Settings and small readers that the kinds about accounts and access share.
 */

import type { MaybeUnknown } from "../../../values/plain.ts";
import type { Occupant, Occupies, Show } from "../../../values/schema/schema.ts";
import { Unknown } from "../../../values/value.ts";
import type { NamedNeed } from "../kind.ts";
import { stringsOf } from "../plain-settings.ts";

/** The settings of a kind that has `state`. */
interface Presence {
  readonly state?: MaybeUnknown<string> | null;
}

/** Returns whether `state` is `absent`. */
export const wantsAbsent = ({ state }: Presence): boolean => state === "absent";

/** Returns whether `state` is `absent`, or is only known after apply. */
export const mayWantAbsent = ({ state }: Presence): boolean => state === "absent" || state instanceof Unknown;

/** Returns the settings that stand for the deletion of the object. */
export const asAbsent = <T extends Presence>(
  settings: T,
): Omit<T, "state"> & { readonly state: "absent" } => ({ ...settings, state: "absent" });

/** For the path of a file that the object needs, unless it is to be absent. */
export const fileUnlessAbsent =
  (content: Pick<Occupant, "whole"> = {}): Occupies<"state"> =>
  (setting) =>
    setting("state") === "absent"
      ? { what: "nothing", followsLinks: true }
      : { what: "file", followsLinks: true, ...content };

/** What useradd(8) accepts, and the `@` of names from a directory service. */
export const badAccountName = (name: string, show: Show): string | undefined =>
  /^\w[\w.@-]*\$?$/.test(name) && !/^\d+$/.test(name)
    ? undefined
    : `must be a non-numeric name that consists of letters, digits, "_", "." and "-" and does not start with "-"${show(`, not ${JSON.stringify(name)}`)}`;

/** 2³² − 1 means "none" to chown(2). */
export const badAccountId = (id: number): string | undefined =>
  Number.isInteger(id) && id >= 0 && id < 2 ** 32 - 1
    ? undefined
    : "must be a whole number from 0 to 4294967294";

/** Returns the users or groups that a setting names. The setting is one name or a list of names. */
export const needsNamed = <K extends string>(
  settings: NoInfer<Presence & Readonly<Record<K, MaybeUnknown<string | readonly string[]> | null>>>,
  attribute: K,
  what: NamedNeed["what"],
): readonly NamedNeed[] => {
  const names: MaybeUnknown<string | readonly string[]> | null = settings[attribute];
  return wantsAbsent(settings) ? [] : stringsOf([names].flat()).map((name) => ({ what, name, attribute }));
};

/** Returns the home that most hosts give to a user. It serves where the host's own entry is not read. */
export const conventionalHome = (user: string): string => (user === "root" ? "/root" : `/home/${user}`);

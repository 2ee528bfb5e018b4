/**
 * @module Settings and small readers that the kinds about accounts and access share.
 */

import type { PlainObject } from "../../../values/plain.ts";
import type { Occupant, Occupies, Show } from "../../../values/schema/schema.ts";
import { Unknown } from "../../../values/value.ts";
import type { NamedNeed } from "../kind.ts";
import { stringsOf } from "../plain-settings.ts";

/** Whether `state` is `absent`, or is only known after apply. */
export const mayWantAbsent = (object: PlainObject): boolean =>
  wantsAbsent(object) || object.state instanceof Unknown;

export const wantsAbsent = ({ state }: PlainObject): boolean => state === "absent";

/**
 * Whether the object is to be present without the setting that says how. Only `drift.ignore = ["state"]` leads there, when
 * somebody has made what was to be absent: it is then theirs. An import, which has no `id` yet, takes what it finds.
 */
export const isLeftToOthers = (object: PlainObject, name: string): boolean =>
  !object[name] && !wantsAbsent(object) && object.id !== null;

export const asAbsent = (object: PlainObject): PlainObject => ({ ...object, state: "absent" });

/** For the path of a file that the object needs, unless it is to be absent. */
export const fileUnlessAbsent =
  (content: Pick<Occupant, "whole"> = {}): Occupies =>
  (setting) =>
    setting("state") === "absent"
      ? { what: "nothing", followsLinks: true }
      : { what: "file", followsLinks: true, ...content };

/** What useradd(8) accepts, and the `@` of names from a directory service. */
export const badAccountName = (name: string, show: Show): string | undefined =>
  /^\w[\w.@-]*\$?$/.test(name) && !/^\d+$/.test(name)
    ? undefined
    : `must be a name of letters, digits, "_", "." and "-" that is no number and does not start with "-"${show(`, not ${JSON.stringify(name)}`)}`;

/** 2³² − 1 means "none" to chown(2). */
export const badAccountId = (id: number): string | undefined =>
  Number.isInteger(id) && id >= 0 && id < 2 ** 32 - 1
    ? undefined
    : "must be a whole number from 0 to 4294967294";

/** The users or groups that a setting, a name or a list of names, needs on the host. */
export const needsNamed = <O extends PlainObject>(
  object: O,
  attribute: keyof O & string,
  what: NamedNeed["what"],
): readonly NamedNeed[] =>
  wantsAbsent(object)
    ? []
    : stringsOf([object[attribute] ?? null].flat()).map((name) => ({ what, name, attribute }));

/** Returns the home that most hosts give to a user. It serves where the host's own entry is not read. */
export const conventionalHome = (user: string): string => (user === "root" ? "/root" : `/home/${user}`);

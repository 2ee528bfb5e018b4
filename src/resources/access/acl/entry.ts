/**
 * @module Entries of access control lists, as acl(5) writes them.
 */
export interface Entry {
  readonly isDefault: boolean;
  readonly type: "user" | "group" | "other";
  /** Name or number; empty for the owner, the owning group and others. */
  readonly name: string;
}

const types = { u: "user", g: "group", o: "other" } as const;

/** Long or short: `default:user:alice`, `d:u:alice`. */
export function parseEntry(text: string): Entry | undefined {
  const [, prefix, type, name = ""] =
    /^(d:|default:)?(u|user|g|group|o|other)(?::(\w[\w.@-]*\$?)?)?$/.exec(text) ?? [];
  if (type === undefined || (type.startsWith("o") && name !== "")) return undefined;
  return { isDefault: prefix !== undefined, type: types[type[0] as keyof typeof types], name };
}

export const entryText = ({ isDefault, type, name }: Entry): string =>
  `${isDefault ? "default:" : ""}${type}:${name}`;

/** `rw-` for `wr`; `X` stays. */
export const permissionsText = (text: string): string =>
  [/r/, /w/, /x/i].map((letter) => letter.exec(text)?.[0] ?? "-").join("");

/** `X` is `x` for a directory. For a file it depends on who else may execute that, so either is right. */
export function grants(found: string | undefined, wanted: string, isDirectory: boolean): boolean {
  const text = permissionsText(wanted);
  return found === text.toLowerCase() || (!isDirectory && found === text.replace("X", "-"));
}

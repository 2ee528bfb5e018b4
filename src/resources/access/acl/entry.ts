/** @module Parses and formats ACL entries in the text form of acl(5). */
export interface AclEntry {
  readonly isDefault: boolean;
  readonly type: "user" | "group" | "other";
  /**
   * The name or numeric ID of the user or group. It is empty in the entries for the owner, the owning group and others.
   */
  readonly name: string;
}

const entryTypes = { u: "user", g: "group", o: "other" } as const;

/**
 * Parses an ACL entry in long (`default:user:alice`) or short (`d:u:alice`) form. Returns undefined if it is invalid.
 */
export function parseEntry(text: string): AclEntry | undefined {
  const [, prefix, type, name = ""] =
    /^(d:|default:)?(u|user|g|group|o|other)(?::(\w[\w.@-]*\$?)?)?$/.exec(text) ?? [];
  if (type === undefined || (type.startsWith("o") && name !== "")) return undefined;
  return { isDefault: prefix !== undefined, type: entryTypes[type[0] as keyof typeof entryTypes], name };
}

export const formatEntry = ({ isDefault, type, name }: AclEntry): string =>
  `${isDefault ? "default:" : ""}${type}:${name}`;

/** Converts permissions to their three-character form, for example `wr` to `rw-`. An uppercase `X` is preserved. */
export const normalisePermissions = (text: string): string =>
  [/r/, /w/, /x/i].map((letter) => letter.exec(text)?.[0] ?? "-").join("");

/**
 * Checks whether the actual permissions match the desired permissions. On a directory, `X` means `x`. On a file, `X`
 * depends on whether the file is already executable, so it matches both `x` and `-`.
 */
export function matchesPermissions(
  actual: string | undefined,
  desired: string,
  isDirectory: boolean,
): boolean {
  const text = normalisePermissions(desired);
  return actual === text.toLowerCase() || (!isDirectory && actual === text.replace("X", "-"));
}

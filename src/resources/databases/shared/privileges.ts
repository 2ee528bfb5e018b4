/**
 * @module Lists of privileges, in any order and letter case, with `ALL` for whatever the server has.
 */
import {
  bool,
  type Diagnostic,
  errorAt,
  isSameSet,
  knownStrings,
  type MaybeUnknown,
  stringList,
  suggestOrListChoices,
} from "../../framework/index.ts";

const spelled = (privilege: string): string => privilege.toUpperCase().replace(/^ALL PRIVILEGES$/, "ALL");

export const privilegeSettings = {
  privileges: stringList({
    required: true,
    observed: true,
    description:
      'The complete list of privileges to grant, such as `["SELECT", "INSERT"]` or `["ALL"]`. Any other privileges on the same object are revoked, so `[]` revokes all of them.',
    equivalent: (a, b) => isSameSet(a.map(spelled), b.map(spelled)),
    // They stand in SQL without quotes.
    check: (privileges) =>
      privileges.every((privilege) => /^\w+(?: \w+)*$/.test(privilege))
        ? undefined
        : "must have one privilege per element, without commas or column lists",
  }),
  grant_option: bool({
    optional: true,
    observed: true,
    default: false,
    inheritsHostValue: true,
    description:
      "Whether the grantee can grant these privileges to others (`WITH GRANT OPTION`). Defaults to `false`.",
  }),
};

/**
 * The privileges as the server lists them.
 *
 * @param all what `ALL` stands for
 * @param aliases the server's names for those that it also knows by another
 */
export function expandPrivileges(
  privileges: MaybeUnknown<readonly string[] | null>,
  all: readonly string[],
  aliases: Readonly<Record<string, string>>,
): readonly string[] {
  const names = knownStrings(privileges)
    .map(spelled)
    .map((name) => (all.includes(name) ? name : (aliases[name] ?? name)));
  return [...new Set(names.flatMap((name) => (name === "ALL" ? all : name)))];
}

/** An error for each privilege that the server does not have for such an object. */
export const unknownPrivileges = (wanted: readonly string[], all: readonly string[]): readonly Diagnostic[] =>
  without(wanted, all).map((name) => ({
    ...errorAt(
      "privileges",
      "unknown-privilege",
      "Unknown privilege",
      `The privilege ${name} cannot be granted on this type of object. ${suggestOrListChoices(name, all)}`,
    ),
    withoutValues: `One of the privileges cannot be granted on this type of object. ${suggestOrListChoices("", all)}`,
  }));

export const without = (names: readonly string[], others: readonly string[]): readonly string[] =>
  names.filter((name) => !others.includes(name));

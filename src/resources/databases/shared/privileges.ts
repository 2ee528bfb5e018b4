/**
 * @module Handles lists of database privileges. Order and letter case are ignored, and `ALL` expands to the privileges
 * that the server supports.
 */
import {
  bool,
  type Diagnostic,
  errorAt,
  excerpt,
  isSameSet,
  knownStrings,
  type MaybeUnknown,
  stringList,
  suggestOrListChoices,
  warningAt,
} from "../../framework/index.ts";

const normalisePrivilege = (privilege: string): string =>
  privilege.toUpperCase().replace(/^ALL PRIVILEGES$/, "ALL");

export const privilegeSettings = {
  privileges: stringList({
    required: true,
    observed: true,
    description:
      'The complete list of privileges to grant, such as `["SELECT", "INSERT"]` or `["ALL"]`. Any other privileges on the same object are revoked, so `[]` revokes all of them. Privileges on individual columns are not managed. Plans warn about further privileges on the columns of a named table, and about those that come through `PUBLIC` or another role.',
    equivalent: (a, b) => isSameSet(a.map(normalisePrivilege), b.map(normalisePrivilege)),
    // Privileges are inserted into SQL without quoting, so they must be plain words.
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
 * Converts configured privileges to the names that the server reports.
 *
 * @param all the privileges that `ALL` expands to
 * @param aliases a map from alternative privilege names to the server's names
 */
export function expandPrivileges(
  privileges: MaybeUnknown<readonly string[] | null>,
  all: readonly string[],
  aliases: Readonly<Record<string, string>>,
): readonly string[] {
  const names = knownStrings(privileges)
    .map(normalisePrivilege)
    .map((name) => (all.includes(name) ? name : (aliases[name] ?? name)));
  return [...new Set(names.flatMap((name) => (name === "ALL" ? all : name)))];
}

/**
 * Returns an error for each requested privilege that is not valid for the grant's target, such as EXECUTE on a table.
 */
export const reportUnknownPrivileges = (
  desired: readonly string[],
  all: readonly string[],
): readonly Diagnostic[] =>
  subtractNames(desired, all).map((name) => ({
    ...errorAt(
      "privileges",
      "unknown-privilege",
      "Unknown privilege",
      `The privilege ${name} cannot be granted on this type of object. ${suggestOrListChoices(name, all)}`,
    ),
    withoutValues: `One of the privileges cannot be granted on this type of object. ${suggestOrListChoices("", all)}`,
  }));

/** A privilege that was granted on one column of a table, as in `GRANT UPDATE (price) ON orders`. */
export interface ColumnPrivilege {
  readonly privilege: string;
  readonly table: string;
  readonly column: string;
}

const maxListedColumns = 10;

/**
 * Returns a warning that names the column privileges that exceed the privileges on the table. They are not revoked,
 * because a step cannot declare the ones that are intended.
 *
 * @param covered the privileges that apply to the whole table
 */
export function warnOfColumnPrivileges(
  columns: readonly ColumnPrivilege[],
  covered: readonly string[],
): readonly Diagnostic[] {
  const extra = columns
    .filter(({ privilege }) => !covered.includes(privilege))
    .map(({ privilege, table, column }) => excerpt(`${privilege} (${column}) ON ${table}`));
  if (extra.length === 0) return [];
  const rest = extra.length > maxListedColumns ? ` and ${extra.length - maxListedColumns} more` : "";
  const detail = `The grantee also has these privileges on individual columns: ${extra.slice(0, maxListedColumns).join(", ")}${rest}. Conn3x does not manage column privileges. If they are not intended, remove them with REVOKE on the server.`;
  return [
    warningAt("privileges", "undeclared-column-privileges", "Undeclared privileges on columns", detail),
  ];
}

/** A privilege that a grantee has without a grant that the step manages. */
export interface IndirectPrivilege {
  readonly privilege: string;
  /** The name of the role that passes the privilege on, or `PUBLIC`. */
  readonly source: string;
}

/** Returns a warning that names each role through which the grantee has privileges that the step does not list. */
export function warnOfIndirectPrivileges(
  indirect: readonly IndirectPrivilege[],
  desired: readonly string[],
): readonly Diagnostic[] {
  const extra = indirect.filter(({ privilege }) => !desired.includes(privilege));
  if (extra.length === 0) return [];
  const paths = [...Map.groupBy(extra, ({ source }) => source)].map(
    ([source, all]) =>
      `${[...new Set(all.map(({ privilege }) => excerpt(privilege)))].sort().join(", ")} through ${excerpt(source)}`,
  );
  const detail = `The grantee has privileges that this step does not list and cannot revoke: ${paths.sort().join("; ")}. To end that access, revoke the membership, or revoke the privileges from that role or from PUBLIC. If it is intended, add them to "privileges".`;
  return [
    warningAt("privileges", "indirect-database-access", "Grantee has access through another role", detail),
  ];
}

/** The removal hooks of a grant. A step that only denies privileges has nothing to revoke. */
export const grantRemoval = {
  forecast: true,
  revokes: ({ prior }: { readonly prior: { readonly privileges: readonly string[] | null } }): boolean =>
    knownStrings(prior.privileges).length > 0,
};

export const subtractNames = (names: readonly string[], others: readonly string[]): readonly string[] =>
  names.filter((name) => !others.includes(name));

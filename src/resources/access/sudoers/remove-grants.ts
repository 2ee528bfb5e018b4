/** @module Removes all grants from a sudoers(5) file, and keeps the entries whose removal could widen access. */
import { omitStatements, type Statement } from "../grants/grant-entry.ts";
import { parseSudoersEntries } from "../grants/sudoers-entries.ts";

const isGrant = ({ grant }: Statement): boolean => grant !== undefined;

/** Checks whether a file has a rule with a command that is not negated. */
export const hasGrant = (text: string): boolean =>
  parseSudoersEntries(text).some(({ statements }) => statements.some(isGrant));

/** Returns a file without its grants, or undefined if only comments would remain. */
export function removeGrants(text: string): string | undefined {
  const entries = parseSudoersEntries(text);
  return entries.every(({ statements }) => statements.every(isGrant))
    ? undefined
    : omitStatements(entries, isGrant);
}

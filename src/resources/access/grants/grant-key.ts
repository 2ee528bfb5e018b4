/** @module Names a grant that a removal must spare, because a remaining step declares it. */
import { hash } from "node:crypto";
import { type Key, listPartNames, pathKey } from "../../framework/index.ts";
import type { Statement } from "./grant-entry.ts";

/** Stands for the grants of a step that writes a whole file whose content is not known yet. */
const allGrants = "all";

const getName = ({ id }: Statement): string => hash("sha256", id).slice(0, 16);

/** Returns the entry of `Ownership.kept` for a grant in a file. Without a statement, it stands for all grants there. */
export const getGrantKey = (path: string, statement?: Statement): Key => [
  ...pathKey(path),
  `grant:${statement === undefined ? allGrants : getName(statement)}`,
];

/** Checks whether a key names a grant. */
export const isGrantKey = (key: Key): boolean => key.at(-1)?.startsWith("grant:") === true;

/** Returns a test for the statements that some keys name, in whichever file. */
export function createGrantMatcher(keys: readonly Key[]): (statement: Statement) => boolean {
  const names = new Set(listPartNames(keys, "grant"));
  return (statement) => names.has(allGrants) || names.has(getName(statement));
}

/**
 * @module Finds the directories that a create is about to add, so that crash recovery can record them in advance (G4).
 * The reports of the host scripts are lost if the run is killed.
 */

import { posix } from "node:path";
import { script, tidy } from "../../host/shell/script.ts";
import { type Claim, getConfiguredKey } from "../../model/claim.ts";
import { directoryKey } from "../../model/created-keys.ts";
import type { Key } from "../../model/key.ts";
import { getKeyPath } from "../../model/key.ts";
import {
  type FactQuery,
  getFacts,
  type ReadResult,
  ResponseError,
} from "../../resources/framework/fact-query.ts";
import { withAncestors } from "../../values/host-path.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { findFileType, selectPathClaims } from "./created-directories.ts";

/** Counts the components at the end of a path that do not exist. */
const missingComponentsQuery: FactQuery<number, string> = {
  subject: ({ path }) => String(path),
  buildScript: (paths) =>
    tidy(script`for path in ${paths}; do
  count=0
  until [ -z "$path" ] || [ -e "$path" ] || [ -L "$path" ]; do path=\${path%/*} count=$((count + 1)); done
  echo "$count"
done`),
  parse(stdout, paths) {
    const counts = stdout.toString("utf8").split("\n").slice(0, -1);
    if (counts.length !== paths.length || !counts.every((count) => /^\d+$/.test(count)))
      throw new ResponseError("could not be read: the list of missing directories is malformed");
    return counts.map((count) => ({ state: "present", facts: Number(count) }));
  },
};

/**
 * Returns the directories that the creation of an object will add. The query shares the round trip of
 * the object's own read, except for paths that only the facts reveal.
 *
 * @param reading the pending read of the object
 * @throws HostError if the host cannot be queried
 */
export async function predictDirectories(
  scope: DecodedStep,
  reading: Promise<ReadResult<unknown>>,
): Promise<readonly Key[]> {
  const query = { type: "directories", read: { query: missingComponentsQuery } };
  const counts = new Map<string, Promise<ReadResult<number>>>();
  const countMissing = (path: string) =>
    counts.getOrInsertComputed(path, () => scope.context.facts.read(scope.session, query, { path }, "act"));
  await Promise.all([reading, ...[...listNeededDirectories(scope.listClaims()).keys()].map(countMissing)]);
  const missing = [...listNeededDirectories(scope.listClaims())].map(async ([configured, physical]) => {
    const count = getFacts(await countMissing(configured));
    return count ? withAncestors(physical).slice(-count).map(directoryKey) : [];
  });
  return (await Promise.all(missing)).flat();
}

/** Returns the physical path of the innermost directory that each path of an object needs, by its configured path. */
function listNeededDirectories(claims: readonly Claim[]): ReadonlyMap<string, string> {
  const directories = selectPathClaims(claims).map((claim) => {
    const type = findFileType(claims, claim.key);
    // A mount point can be of any type, but is created as a directory.
    const isDirectory = type
      ? type === "directory"
      : claim.role === "creates-if-missing" && !claim.isInitialOnly;
    const getDirectory = (key: Key) => posix.resolve(getKeyPath(key)!, isDirectory ? "." : "..");
    return [getDirectory(getConfiguredKey(claim)), getDirectory(claim.key)] as const;
  });
  // The resolved spelling of a claim comes first, and must prevail.
  return new Map(directories.toReversed());
}

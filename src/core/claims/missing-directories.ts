/**
 * @module Finds the directories that a create is about to add, so that crash recovery can record them in advance (G4).
 * The reports of the host scripts are lost if the run is killed.
 */
import { posix } from "node:path";
import { script, tidy } from "../../host/shell/script.ts";
import { type FactQuery, type ReadResult, ResponseError } from "../../resources/framework/fact-query.ts";
import { withAncestors } from "../../values/host-path.ts";
import type { Value } from "../../values/value.ts";
import { listOccupiedPaths } from "../objects/path-conflicts.ts";
import type { DirectoryOrigin, DirectoryRecords } from "../stored/directory-records.ts";
import { listPaths, type ProvenanceScope, spell } from "./created-directories.ts";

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
 * Returns the directory records that a new object will have once it has been created. The query shares the round trip of
 * the object's own read, except for paths that only the facts reveal.
 *
 * @param reading the pending read of the object
 * @throws HostError if the host cannot be queried
 */
export async function predictDirectories(
  scope: ProvenanceScope,
  object: Value,
  reading: Promise<ReadResult<unknown>>,
): Promise<DirectoryRecords> {
  // A mount point can be of any type, but is created as a directory.
  const own = listOccupiedPaths(scope.kind.schema, object).filter(
    ({ occupant }) => occupant?.fileType === "directory" || occupant?.fileType === "anything",
  );
  const findOwn = (path: string) => own.find((one) => spell(scope, one.path).includes(path))?.occupant;
  const getDirectory = (path: string, spelling = path) =>
    findOwn(path) ? spelling : posix.dirname(spelling);
  const countMissing = (paths: readonly string[]) =>
    Promise.all(
      paths.filter(posix.isAbsolute).map(async (path) => {
        const query = { type: "directories", read: { query: missingComponentsQuery } };
        return {
          path,
          count: await scope.context.facts.read(scope.session, query, { path: getDirectory(path) }, "act"),
        };
      }),
    );
  const [found, early] = await Promise.all([reading, countMissing(listPaths(scope, object))]);
  const known = new Set(listPaths(scope, object));
  const revealed = found.state === "present" ? listPaths(scope, object, found.facts) : [];
  const late = await countMissing(revealed.filter((path) => !known.has(path)));
  return new Map(
    [...early, ...late].flatMap(({ path, count }): (readonly [string, DirectoryOrigin])[] => {
      if (count.state !== "present") return [];
      const physical = getDirectory(path, spell(scope, path).at(-1));
      if (count.facts === 0) return findOwn(path)?.fills ? [[physical, "existing"]] : [];
      return withAncestors(physical)
        .slice(-count.facts)
        .map((missing) => [missing, "created"]);
    }),
  );
}

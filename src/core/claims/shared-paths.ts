/**
 * @module Finds the paths that other instances declare in a directory from which a change deletes entries, such as a home
 * directory or the destination of a `tree` (G4).
 */

import { getHostIdentity } from "../../host/login/index.ts";
import { type ClaimKey, declaredPathType } from "../../resources/framework/claim.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { groupBy } from "../../values/group-by.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { once } from "../../values/memoize.ts";
import { changeDeletesData, getDataLossDeclaration } from "../objects/data-loss-warning.ts";
import type { ManagedObject } from "../objects/object-claims.ts";
import type { PlannedObjectChange } from "../objects/object-removal.ts";
import { getPathClaims, type PathRequirement } from "../objects/path-conflicts.ts";
import { isSkipped } from "../objects/planned-instance.ts";
import { plainObject } from "../terraform-value-conversion.ts";

type HostPath = Pick<PathRequirement, "path" | "written" | "host">;

const listClaims = (object: ManagedObject): readonly PathRequirement[] =>
  getPathClaims({ ...object, marks: [], subject: object });

/** Returns the directory that holds the data of an object without being one of its paths, as a list of at most one element. */
function listDataDirectories({ type, planned, realNames }: ManagedObject): readonly HostPath[] {
  const path = getDataLossDeclaration(type.name)?.directory?.(
    toObjectRequest(kinds.get(type.name)!, plainObject(planned)),
  );
  if (typeof path !== "string" || isSkipped(planned)) return [];
  const ssh = getFields(planned)!.get("ssh");
  const host = getHostIdentity(ssh) ?? "";
  return [{ path: removeExtraSlashes(realNames?.[path] ?? path), written: removeExtraSlashes(path), host }];
}

/** Returns the paths of the other instances that are in a directory, relative to it. The directory itself is `.`. */
function listNames(
  directory: HostPath,
  paths: readonly (HostPath & { readonly address: string })[],
  ownAddress: string,
): readonly string[] {
  const prefixes = [directory.path, directory.written].map((path) => (path === "/" ? path : `${path}/`));
  const relative = (path: string) =>
    prefixes.flatMap((prefix) => (`${path}/`.startsWith(prefix) ? path.slice(prefix.length) || "." : []));
  const others = paths.filter(({ address }) => address !== ownAddress);
  return [...new Set(others.flatMap(({ path, written }) => [path, written].flatMap(relative)))];
}

/** The paths that one change must not delete. */
interface SharedPaths {
  readonly keys: readonly ClaimKey[];
  /** See `KeptParts.keptData`. */
  readonly keptData: string | undefined;
}

/** Returns a function that finds the paths of the declared objects which the change of a stored object could delete. */
export function createSharedPathFinder(
  declared: readonly ManagedObject[],
): (stored: ManagedObject, change: PlannedObjectChange) => SharedPaths {
  const getPathsByHost = once(() =>
    groupBy(
      declared.flatMap((object) =>
        [
          ...listDataDirectories(object).map((one) => ({ ...one, isWhole: false })),
          ...listClaims(object)
            .filter(({ fileType }) => fileType !== "absent" && fileType !== "nothing")
            .map(({ path, written, host, whole, fileType }) => ({
              path,
              written,
              host,
              isWhole: whole !== undefined || fileType === "directory" || fileType === "link",
            })),
        ].map((one) => ({ ...one, address: object.address })),
      ),
      ({ host }) => host,
    ),
  );
  return (stored, change) => {
    const listPaths = ({ host }: HostPath) => getPathsByHost().get(host) ?? [];
    const inData = (changeDeletesData(change) ? listDataDirectories(stored) : []).flatMap((directory) =>
      listNames(directory, listPaths(directory), stored.address),
    );
    // A step that only edits a delivered file does not keep it, just as it does not keep the file of a `file` step.
    const delivered = listClaims(stored)
      .filter(({ delivers, fileType }) => delivers !== undefined && fileType === "directory")
      .flatMap((directory) =>
        listNames(
          directory,
          listPaths(directory).filter(({ isWhole }) => isWhole),
          stored.address,
        ),
      );
    return {
      keys: [...inData, ...delivered].map((name) => [`${declaredPathType}:${name}`]),
      keptData: inData.length > 0 ? getDataLossDeclaration(change.type)!.location : undefined,
    };
  };
}

/**
 * @module Reports an error if a directory's `purge` or `recurse` option would affect a path that another resource
 * manages. Paths managed by steps in the same configuration are excluded automatically, but paths managed by modules or
 * `resource` blocks are not.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { compileFnmatch } from "../../lang/regexp/glob.ts";
import { createExcludeMatcher } from "../../resources/framework/local-tree.ts";
import { checkGlob } from "../../resources/framework/regexp.ts";
import { groupBy } from "../../values/group-by.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { at } from "../../values/path.ts";
import { hideValues } from "../../values/schema/schema.ts";
import { hasSensitivePath, knownSetting, type PathRequirement } from "./path-conflicts.ts";
import { describeInstance, diagnosticLocation, type PlannedInstance } from "./planned-instance.ts";

/** A directory on one host whose contents are purged or changed recursively. */
interface RecursivelyManagedDirectory {
  readonly claim: PathRequirement;
  readonly by: "purge" | "recurse";
  /** The name of the setting that lists the exempt paths: `keep` or `exclude`. */
  readonly setting: string;
  /** Whether the `keep` or `exclude` list has any entries. */
  readonly hasExceptions: boolean;
  readonly isExcluded: (path: string) => boolean;
}

/** Checks whether an instance purges or recursively changes the contents of its directory. */
export const traversesDirectory = ({ type, planned }: PlannedInstance): boolean =>
  type.schema.attributes.managed !== undefined &&
  (["purge", "recurse"] as const).some((name) => knownSetting(planned, name) === true);

/**
 * Returns an error for each directory whose `purge` or `recurse` option would affect a path that another resource
 * manages. Only the first affected path is named.
 */
export function findPurgeConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const purged = claims.flatMap(getTraversedDirectories);
  if (purged.length === 0) return [];
  const byHost = groupBy(claims, ({ host }) => host);
  return purged.flatMap((directory) => {
    const { claim, isExcluded } = directory;
    const here = byHost.get(claim.host) ?? [];
    const rival = here.find(
      (other) => other.fills && other.path === claim.path && other.instance !== claim.instance,
    );
    if (rival !== undefined && directory.by === "purge" && !directory.hasExceptions)
      return [sharedDirectoryError(directory, rival)];
    const lost = here.find(
      ({ path, fileType, declared }) =>
        // An entry in a file does not depend on the file's mode or owner.
        (declared === undefined || directory.by === "purge") &&
        fileType !== "nothing" &&
        fileType !== "absent" &&
        isBelow(path, claim.path) &&
        !isExcluded(toTraversalPath(path, claim)),
    );
    return lost === undefined ? [] : [managedPathError(directory, lost)];
  });
}

/**
 * Rewrites a resolved path so that it starts with the directory's configured path. For example, `/run/app/x` becomes
 * `/var/run/app/x` if the directory is configured as `/var/run/app`.
 */
const toTraversalPath = (path: string, { path: real, written }: PathRequirement): string =>
  `${written}${path.slice(real.length)}`;

function getTraversedDirectories(claim: PathRequirement): readonly RecursivelyManagedDirectory[] {
  const { type, planned } = claim.instance;
  if (type.schema.attributes.managed === undefined || claim.fileType !== "directory") return [];
  const by = (["purge", "recurse"] as const).find((name) => knownSetting(planned, name) === true);
  if (by === undefined) return [];
  const setting = "exclude" in type.schema.attributes ? "exclude" : "keep";
  const [managed, keep] = ["managed", setting].map((name) => knownSetting(planned, name));
  // If a list of excluded paths is only known after apply, it might cover the path, so do not report a conflict.
  if (managed === undefined || keep === undefined) return [];
  const isKept = createKeepMatcher(
    claim.written,
    toStrings(managed),
    setting === "keep" ? toStrings(keep) : [],
  );
  const isExcluded = createExcludeMatcher(
    setting === "exclude" ? toStrings(keep).filter((one) => !checkGlob(one, hideValues)) : [],
  );
  return [
    {
      claim,
      by,
      setting,
      hasExceptions: toStrings(keep).length > 0,
      isExcluded: (path) => isKept(path) || isExcluded(path.slice(claim.written.length + 1)),
    },
  ];
}

/**
 * Returns whether a directory's `recurse` option changes a path below it, or else the contents of that path. It returns
 * false while the exceptions are unknown.
 */
export function isReachedByRecursion(
  directory: PathRequirement,
  path: string,
  part: "path" | "contents",
): boolean {
  const [recurse, managed, keep] = ["recurse", "managed", "keep"].map((name) =>
    knownSetting(directory.instance.planned, name),
  );
  if (recurse !== true || managed === undefined || keep === undefined || !isBelow(path, directory.path))
    return false;
  const { written } = directory;
  // The name `*` stands for any entry, because only a wildcard in `keep` matches it.
  const target = `${toTraversalPath(path, directory)}${part === "contents" ? "/*" : ""}`;
  const isManaged = toStrings(managed).some((one) => {
    const root = removeExtraSlashes(one.replace(/\/\*\*$/, ""));
    return root === target || (/\/(?:\*\*)?$/.test(one) && isBelow(root, written) && isBelow(target, root));
  });
  const isKept = toStrings(keep).some((one) =>
    pathAndParents(target, written).some(
      compileFnmatch(removeExtraSlashes(one.startsWith("/") ? one : `${written}/${one}`)),
    ),
  );
  return !isManaged && !isKept;
}

const toStrings = (list: unknown): readonly string[] => (Array.isArray(list) ? list.map(String) : []);

/**
 * Creates a predicate for the paths that a purge keeps. They include the contents of kept paths, and also their parent
 * directories, because only empty directories are deleted.
 */
function createKeepMatcher(directory: string, managed: readonly string[], keep: readonly string[]) {
  const managedPaths = managed.map(removeExtraSlashes);
  const kept = keep.map((path) => removeExtraSlashes(path.startsWith("/") ? path : `${directory}/${path}`));
  const patterns = kept.map((pattern) => compileFnmatch(pattern));
  return (path: string): boolean =>
    managedPaths.some((managedPath) => managedPath === path || isBelow(managedPath, path)) ||
    patterns.some((matches) => pathAndParents(path, directory).some(matches)) ||
    kept.some((one) => isBelow(one, path));
}

/** Returns a path and its parent directories, up to but excluding `directory`. */
function pathAndParents(path: string, directory: string): readonly string[] {
  const above = path.slice(0, path.lastIndexOf("/"));
  return above.length <= directory.length ? [path] : [path, ...pathAndParents(above, directory)];
}

const isBelow = (path: string, directory: string): boolean => path.startsWith(`${directory}/`);

const sharedDirectoryError = (
  { claim, setting }: RecursivelyManagedDirectory,
  rival: PathRequirement,
): Diagnostic =>
  errorDiagnostic(
    "purge-removes-managed-path",
    "Purge would delete a managed path",
    `On ${formatEndpoint(claim.endpoint)}, ${describeInstance(claim.instance)} purges the directory that ${describeInstance(rival.instance)} writes to, and would delete those files. List them in ${setting}, or use a separate directory for each step.`,
    { ...diagnosticLocation(claim.instance), attribute: at("purge") },
  );

function managedPathError(
  { claim: directory, by, setting }: RecursivelyManagedDirectory,
  lost: PathRequirement,
): Diagnostic {
  const isSecret = [directory, lost].some(hasSensitivePath);
  const [from, target, name] = isSecret
    ? ["its directory", "a path", "that path"]
    : [directory.written, lost.written, `"${lost.path.slice(directory.path.length + 1)}"`];
  const { code, summary, effect } =
    by === "purge"
      ? {
          code: "purge-removes-managed-path",
          summary: "Purge would delete a managed path",
          effect: `purges unmanaged files from ${from} and would delete ${target}`,
        }
      : {
          code: "recursion-changes-managed-path",
          summary: "Recursion would change a managed path",
          effect: `recursively sets the owner, group or mode in ${from} and would change ${target}`,
        };
  return errorDiagnostic(
    code,
    summary,
    `On ${formatEndpoint(directory.endpoint)}, ${describeInstance(directory.instance)} ${effect}, which ${describeInstance(lost.instance)} manages. ${lost.declared ? "Paths that no setting names" : "Paths that are managed by a module or a resource block"} are not excluded automatically. Add ${name} to ${setting}.`,
    { ...diagnosticLocation(directory.instance), attribute: at(by) },
  );
}

/**
 * @module Resolves paths through symbolic links that this run is going to create, which the host cannot resolve yet.
 */
import { groupBy } from "../../values/group-by.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { getPathClaims, type PathRequirement } from "./path-conflicts.ts";
import { type PlannedInstance, precedes } from "./planned-instance.ts";

/** A symbolic link that the run will create or change on a host. */
interface PlannedSymlink {
  readonly claim: PathRequirement;
  readonly target: string;
}

/** The maximum number of symbolic links that the kernel follows in one path. See path_resolution(7). */
const maxSymlinks = 40;

/** Returns the instances with their paths resolved through the symbolic links that the run will create. */
export function resolvePlannedLinks(instances: readonly PlannedInstance[]): readonly PlannedInstance[] {
  const links = instances.flatMap(getPlannedLinks);
  if (links.length === 0) return instances;
  const byHost = groupBy(links, ({ claim }) => claim.host);
  return instances.map((instance) => {
    const found = getPathClaims(instance).flatMap((claim) => {
      const real = followLinks(byHost.get(claim.host) ?? [], claim);
      return real === claim.written ? [] : [[claim.configured, real]];
    });
    if (found.length === 0) return instance;
    return { ...instance, realNames: { ...instance.realNames, ...Object.fromEntries(found) } };
  });
}

/**
 * Returns the links that an instance will create or change. An unchanged link is omitted because the host has already
 * resolved it.
 */
function getPlannedLinks(instance: PlannedInstance): readonly PlannedSymlink[] {
  if (instance.decision?.action === "none") return [];
  return getPathClaims(instance).flatMap((claim) =>
    claim.fileType === "link" && claim.leadsTo !== undefined ? [{ claim, target: claim.leadsTo }] : [],
  );
}

function followLinks(
  links: readonly PlannedSymlink[],
  { written, followsLinks, instance }: PathRequirement,
): string {
  let path = written;
  for (let followed = 0; followed < maxSymlinks; followed += 1) {
    const link = links.find(
      ({ claim }) =>
        path.startsWith(`${claim.written}/`) ||
        (path === claim.written && followsLinks && precedes(claim.instance, instance)),
    );
    if (link === undefined) return path;
    const at = link.claim.written;
    const target = link.target.startsWith("/")
      ? link.target
      : `${at.slice(0, at.lastIndexOf("/"))}/${link.target}`;
    path = removeDotSegments(`${target}${path.slice(at.length)}`);
  }
  return written;
}

/**
 * Resolves `.` and `..` in a path lexically. The result differs from the kernel's only if `..` follows another symbolic
 * link.
 */
function removeDotSegments(path: string): string {
  const parts: string[] = [];
  for (const part of removeExtraSlashes(path).split("/").slice(1)) {
    if (part === "..") parts.pop();
    else if (part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`;
}

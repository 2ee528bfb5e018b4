/**
 * @module Describes the part of a host that a step reads or changes, and checks whether one step can affect another.
 * Every doubt counts as an effect, because the plan would otherwise reject a configuration that can be applied.
 */
import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { getHostIdentity } from "../../host/login/index.ts";
import type { ClaimKey } from "../../resources/framework/claim.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { Reach } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { isWithin } from "../../values/host-path.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { type Claim, listObjectClaims } from "../claims/old-claims.ts";
import { getPathClaims, type PathRequirement } from "../objects/path-conflicts.ts";
import type { ProblemCause } from "../provider.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import {
  getSoftwareFootprint,
  mayShareSoftware,
  packageDatabases,
  type SoftwareFootprint,
} from "./software-footprint.ts";

/** The part of a host that one object of a step consists of or depends on. */
export interface Footprint {
  /** Identifies the host. It is undefined if the host is unknown, or if the resource belongs to another provider. */
  readonly host: string | undefined;
  /** Undefined if the step can read or change anything. */
  readonly reach: Reach | undefined;
  /** The absolute paths that the step changes, both as configured and with symbolic links resolved. */
  readonly paths: readonly string[];
  /** The other paths that its settings name, such as the target of a link or the URL of a local repository. */
  readonly inputs: readonly string[];
  /** Limits the effect on packages of a step that can change anything else. */
  readonly software?: SoftwareFootprint | undefined;
  /** Whether the object is an enabled package repository. It is only set if the reach limits the effect on packages. */
  readonly offersPackages?: boolean;
  /** The users and groups that the step creates. */
  readonly accounts: readonly string[];
  /** The step's requirements for the paths that it manages. The list is empty if `reach` is undefined. */
  readonly claims: readonly PathRequirement[];
  /** The claims of a step whose reach is `containers`. */
  readonly objects?: readonly Claim[];
}

/** The files that the account tools write. */
const accountFiles = ["passwd", "shadow", "group", "gshadow", "subuid", "subgid"].map(
  (name) => `/etc/${name}`,
);

/** The paths that can make an account known to the name service. See nsswitch.conf(5) and nss-systemd(8). */
const accountSources = [
  ...accountFiles,
  ...["/etc/nsswitch.conf", "/etc/nslcd.conf", "/etc/sssd", "/var/lib/extrausers"],
  ...["/etc/userdb", "/run/userdb", "/usr/lib/userdb"],
];

/**
 * Returns the footprint of a planned or stored object, whose sensitivity marks must have been removed.
 *
 * @param involved see `Decision.involvedPackages`. It is undefined for a removal.
 */
export function getFootprint(
  type: string,
  object: Value,
  realNames: RealNames | undefined,
  involved?: readonly string[],
): Footprint {
  const kind = kinds.get(type);
  const fields = getFields(object);
  const host = kind && getHostIdentity(fields?.get("ssh"));
  const unlimited = { host, reach: undefined, paths: [], inputs: [], accounts: [], claims: [] };
  if (kind?.role !== "step" || kind.occupies.reach === undefined || host === undefined) return unlimited;
  const hasUnknownPath = [...fields!].some(
    ([name, value]) => isUnknown(value) && (name === "id" || kind.schema.attributes[name]?.occupies),
  );
  if (hasUnknownPath) return unlimited;
  if (kind.occupies.reach === "containers")
    return {
      ...unlimited,
      reach: kind.occupies.reach,
      objects: listObjectClaims(kind, plainObject(object), realNames),
    };
  if (
    kind.occupies.reach === "software" ||
    kind.occupies.reach === "configuration" ||
    kind.occupies.reach === "repositories"
  )
    return {
      ...unlimited,
      software: getSoftwareFootprint(kind, String(fields!.get("id")!.data), involved),
      offersPackages: kind.occupies.reach === "repositories" && fields!.get("enabled")?.data !== false,
    };
  const claims = getPathClaims({
    type: { name: type, schema: kind.schema },
    planned: object,
    marks: [],
    subject: { address: type },
  });
  const mentioned = [...fields!].flatMap(([name, { data }]) =>
    name !== "id" && typeof data === "string" ? (/^(?:file:\/\/)?(\/.*)$/.exec(data)?.[1] ?? []) : [],
  );
  const accounts = kind.occupies.reach === "accounts" ? [String(fields!.get("id")!.data)] : [];
  const paths = [
    ...claims.map(({ path }) => path),
    ...Object.values(realNames ?? {}),
    ...accounts.flatMap((name) => [`/home/${name}`, ...mentioned, ...accountFiles]),
  ];
  return {
    host,
    reach: kind.occupies.reach,
    claims,
    paths: normalizePaths(paths),
    inputs: normalizePaths(mentioned),
    accounts:
      kind.occupies.reach === "accounts"
        ? (kind.occupies.provides?.(toObjectRequest(kind, plainObject(object))) ?? [])
        : [],
  };
}

const normalizePaths = (paths: readonly string[]): readonly string[] => [
  ...new Set(paths.map((path) => posix.resolve("/", path))),
];

/**
 * Checks whether one path may be the other one or lie below it. It is enough that the other path's last component
 * occurs in it, because a symbolic link or a bind mount can give a directory a second name.
 */
export const mayContain = (outer: string, inner: string): boolean =>
  outer === "/" || `${inner}/`.includes(`${outer.slice(outer.lastIndexOf("/"))}/`);

const mayOverlap = (first: readonly string[], second: readonly string[]): boolean =>
  first.some((one) => second.some((other) => mayContain(one, other) || mayContain(other, one)));

const listReadPaths = ({ paths, inputs }: Footprint): readonly string[] => [...paths, ...inputs];

/**
 * Checks whether a change and a step are limited to paths that differ after resolving symbolic links. Unlike
 * {@link mayAffect}, it disregards bind mounts, so the result must never cause an error.
 */
export const hasSeparatePaths = (change: Footprint, step: Footprint): boolean =>
  change.reach === "paths" &&
  step.reach === "paths" &&
  !change.paths.some((one) =>
    listReadPaths(step).some((other) => isWithin(one, other) || isWithin(other, one)),
  );

/** Checks whether a change manages one of the given objects. */
const managesAny = ({ objects = [] }: Footprint, keys: readonly ClaimKey[]): boolean =>
  objects.some(({ key, uses }) => uses === undefined && keys.some((one) => isDeepStrictEqual(one, key)));

/** Checks whether a change uses an object that a step manages. */
export const usesObject = ({ objects = [] }: Footprint, step: Footprint): boolean =>
  managesAny(
    step,
    objects.flatMap(({ key, uses }) => (uses === undefined ? [] : [key])),
  );

/** Checks whether a step is certain to fail if the file at one of its paths is missing. */
export function needsExistingFile({ mustExist, amends, fileType, instance }: PathRequirement): boolean {
  if (amends !== "content") return mustExist === true;
  const fields = getFields(instance.planned)!;
  const isUndecided = [...fields].some(
    ([name, value]) => ["create", "state", "when"].includes(name) && isUnknown(value),
  );
  return fileType === "file" && !isUndecided && fields.get("create")?.data !== true;
}

/** Checks whether applying a step can create one of the given paths. */
const mayCreate = ({ claims }: Footprint, paths: readonly string[]): boolean =>
  claims.length === 0 ||
  claims.some((claim) => {
    const { fileType, amends, fills, path, written } = claim;
    if (amends === "content") return fileType === "file" && !needsExistingFile(claim);
    if (fileType === "directory" && !fills)
      return paths.some((one) => mayContain(one, path) || mayContain(one, written));
    return fileType !== "absent" && amends === undefined;
  });

/** Checks whether a change to overlapping paths can repair the given aspect of a step's paths. */
function mayRepair(change: Footprint, isRemoval: boolean, step: Footprint, aspect: PathAspect): boolean {
  if (aspect === undefined || change.reach !== "paths") return true;
  if (aspect === "existence") return !isRemoval && mayCreate(change, listReadPaths(step));
  // Deleting a file does not change who can modify its directory.
  return !isRemoval || change.claims.some(({ fileType }) => fileType !== "file");
}

type PathAspect = Extract<ProblemCause, { type: "paths" }>["aspect"];

function mayAffectSoftware(change: Footprint, step: SoftwareFootprint): boolean {
  if (change.software !== undefined) return mayShareSoftware(change.software, step);
  return change.reach === undefined || mayOverlap(change.paths, packageDatabases);
}

/** Checks whether a change can alter the packages that are available. Installing or removing a package does not. */
const mayAffectRepositories = ({ offersPackages, reach, paths }: Footprint): boolean =>
  offersPackages ?? (reach === undefined || mayOverlap(paths, ["/etc/apt", ...packageDatabases]));

/**
 * Checks whether a change on the same host can affect the given aspect of a later step.
 *
 * @param isRemoval whether the change removes its object, rather than creating or updating it
 */
export function mayAffect(
  change: Footprint,
  step: Footprint,
  cause: ProblemCause,
  isRemoval: boolean,
): boolean {
  if (cause.type === "software" && change.software?.changesCandidates) return true;
  if (cause.type === "repositories") return mayAffectRepositories(change);
  if (step.software?.names.length && (cause.type === "paths" || cause.type === "software"))
    return mayAffectSoftware(change, step.software);
  if (change.reach === undefined) return true;
  if (change.reach === "containers") return cause.type !== "objects" || managesAny(change, cause.keys);
  if (cause.type === "account")
    return change.reach === "accounts"
      ? cause.name === undefined || change.accounts.includes(cause.name)
      : mayOverlap(change.paths, accountSources);
  if (cause.type === "paths" && step.reach === "paths")
    return (
      (mayOverlap(change.paths, listReadPaths(step)) && mayRepair(change, isRemoval, step, cause.aspect)) ||
      (cause.dependsOnGroups === true && mayOverlap(change.paths, accountSources))
    );
  return change.paths.length > 0;
}

/** Returns a function that checks whether one of the given removals deletes the file or link at a path. */
export function indexDeletedFiles(
  removed: readonly Footprint[],
): (path: string, host: string | undefined) => boolean {
  const deleted = new Set(
    removed
      .flatMap(({ claims }) => claims)
      .filter(({ whole, fileType }) => whole !== undefined || fileType === "link")
      .flatMap(({ path, written, host }) => [`${path} ${host}`, `${written} ${host}`]),
  );
  return (path, host) => deleted.has(`${path} ${host}`);
}

/**
 * @module Prevents a malicious configuration from accessing files outside its repository on the machine that runs
 * Conn3x. `write.ts` enforces this for writes and `read-regular.ts` for reads. Access is unrestricted until
 * {@link confineFiles} is called.
 * A path could change between being checked and being used. This race is acceptable because the attacker only supplies
 * files and cannot run processes on this machine.
 */
import { basename, dirname, isAbsolute, resolve } from "node:path";
import { findWorkingTree, isProtected } from "./checkout-directories.ts";
import { isInside, type ResolvedPath, resolvePath, systemError } from "./resolve-path.ts";

export type FileAccessMode = "read" | "write";

export interface FileConfinementOptions {
  /** Whether reads are also restricted to the checkout, which the `-untrusted` flag enables. */
  readonly isUntrusted: boolean;
  /** Whether files may be written anywhere in the Git repository, rather than only in the configuration directory. */
  readonly writesInCheckout: boolean;
}

interface FileAccessBoundary {
  /**
   * The root of the Git repository that contains the configuration. Outside a repository, this is the configuration
   * directory itself.
   */
  readonly checkout: string;
  /** The directories to which reads and writes are confined. Undefined means that access is unrestricted. */
  readonly roots: Readonly<Record<FileAccessMode, string | undefined>>;
  readonly grants: Map<string, PathAccessGrant>;
}

/**
 * Permission to access one path outside the repository. It is granted only for paths that the user or Conn3x chose,
 * never for paths from the configuration.
 */
interface PathAccessGrant {
  readonly path: ResolvedPath;
  readonly access: FileAccessMode;
  readonly extent: "file" | "directory";
}

let boundary: FileAccessBoundary | undefined;

/**
 * Restricts file access to the configuration directory or its repository for the lifetime of this process. Call it
 * after changing to the configuration directory.
 */
export function confineFiles(
  { isUntrusted, writesInCheckout }: FileConfinementOptions,
  directory = process.cwd(),
): void {
  const checkout = findWorkingTree(directory) ?? directory;
  const roots = { read: isUntrusted ? checkout : undefined, write: writesInCheckout ? checkout : directory };
  boundary = { checkout, roots, grants: new Map() };
}

/** The code of the error for a path that a worker cannot read because the run's bundle omits it. */
export const notBundledCode = "ERR_CHECKOUT_NOT_BUNDLED";

let readFilter: ((path: string) => void) | undefined;

/** Sets or removes a function that is called before each checked read, and that throws to refuse it. */
export function setReadFilter(filter: typeof readFilter): void {
  readFilter = filter;
}

/** The paths as they were given, by working directory. Most runs never list them, so they are resolved only then. */
const readPaths = new Map<string, Set<string>>();

/** Returns the absolute paths that this process has read or tried to read. */
export function listReadPaths(): readonly string[] {
  const resolved = [...readPaths].flatMap(([directory, paths]) =>
    [...paths].map((path) => resolve(directory, path)),
  );
  return [...new Set(resolved)];
}

/** Applies only the function of {@link setReadFilter} to a path, and records the path for {@link listReadPaths}. */
export function applyReadFilter(path: string): void {
  readFilter?.(path);
  const directory = isAbsolute(path) ? "/" : process.cwd();
  readPaths.getOrInsertComputed(directory, () => new Set()).add(path);
}

/** Returns whether `-untrusted` is in effect. */
export const isCheckoutUntrusted = (): boolean => boundary?.roots.read !== undefined;

/**
 * Allows access to a path outside the repository. Never pass a path from the configuration, which may be untrusted.
 * Write access includes read access.
 * @param extent `file` also covers the file's backup, lock, journal and temporary files, and `directory` covers the
 *   contents
 * @throws an error with the code `ERR_CHECKOUT_LINK` if the path follows a symbolic link in a repository
 */
export function grantAccess(path: string, access: FileAccessMode, extent: PathAccessGrant["extent"]): void {
  if (boundary === undefined || (boundary.roots[access] === undefined && access === "read")) return;
  const resolved = resolvePath(path);
  if (access === "read" && isWithin(resolved, resolved.target, boundary.checkout)) return;
  if (followsCheckoutLink(resolved, boundary))
    throw systemError("ERR_CHECKOUT_LINK", "the path follows a symbolic link in the checkout");
  boundary.grants.set(`${access} ${extent} ${resolved.entry}`, { path: resolved, access, extent });
}

/**
 * Checks that a path is inside the directory to which file access is confined, or was allowed with {@link grantAccess}.
 * @param subject `entry` to check a symbolic link itself rather than its target
 * @throws an error for which {@link isBoundaryError} is true, or a file system error
 */
export function checkAccess(
  path: string,
  access: FileAccessMode,
  subject: "entry" | "target" = "target",
): void {
  if (access === "read") applyReadFilter(path);
  const root = boundary?.roots[access];
  if (boundary === undefined || root === undefined) return;
  const resolved = resolvePath(path);
  if (isWithin(resolved, resolved[subject], root)) return;
  const isGranted = [...boundary.grants.values()].some((grant) => covers(grant, resolved, access));
  if (!isGranted || followsCheckoutLink(resolved, boundary))
    throw boundaryError(resolved[subject], access, root);
}

/**
 * Checks that a path from the configuration stays within the permitted directory. Unlike {@link checkAccess}, it
 * ignores the exceptions made with {@link grantAccess}.
 */
export function checkConfiguredPath(path: string, access: FileAccessMode): void {
  if (access === "read") applyReadFilter(path);
  const root = boundary?.roots[access];
  if (root === undefined) return;
  const resolved = resolvePath(path);
  if (!isWithin(resolved, resolved.target, root)) throw boundaryError(resolved.target, access, root);
}

/**
 * Checks whether an error was thrown because a path is off limits to the configuration, for example because it is
 * outside the repository.
 */
export const isBoundaryError = (error: unknown): boolean =>
  String((error as NodeJS.ErrnoException).code).startsWith("ERR_CHECKOUT_");

/**
 * Checks whether a path is inside `root` and not in `.git` or `~/.ssh`. Paths that follow a link in `/proc` are
 * rejected, because such links can misreport their target (see `/proc/pid/root` in proc(5)).
 */
const isWithin = ({ links }: ResolvedPath, path: string, root: string): boolean =>
  isInside(path, root) && !isProtected(path, root) && !links.some((link) => isInside(link, "/proc"));

const followsCheckoutLink = ({ links }: ResolvedPath, { checkout }: FileAccessBoundary): boolean =>
  links.some((link) => isInside(link, checkout) || findWorkingTree(dirname(link)) !== undefined);

function covers(
  { path, access, extent }: PathAccessGrant,
  { entry, target }: ResolvedPath,
  requested: FileAccessMode,
): boolean {
  if (requested === "write" && access === "read") return false;
  if (extent === "file") return isCompanion(entry, path.entry) || isCompanion(entry, path.target);
  // Write access to a directory also covers its ancestors, because missing ones have to be created.
  return isInside(target, path.target) || (requested === "write" && isInside(path.target, target));
}

/** Checks whether `path` is `file` itself or one of its sidecar files, such as `FILE.backup` or `.FILE.journal`. */
function isCompanion(path: string, file: string): boolean {
  const stem = (one: string): string => `${basename(one).replace(/^\.+/, "")}.`;
  return dirname(path) === dirname(file) && stem(path).startsWith(stem(file));
}

function boundaryError(path: string, access: FileAccessMode, root: string): Error {
  if (isInside(path, root) && isProtected(path, root))
    return systemError(
      "ERR_CHECKOUT_PROTECTED",
      `the path is in .git or ~/.ssh, which a configuration is not allowed to ${access}`,
    );
  return access === "read"
    ? systemError(
        "ERR_CHECKOUT_READ",
        "the path resolves to a location outside the checkout, which -untrusted does not allow",
      )
    : systemError(
        "ERR_CHECKOUT_WRITE",
        "the path resolves to a location outside the configuration directory",
      );
}

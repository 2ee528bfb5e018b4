/**
 * @module Collects the files of a module package in memory. Archives and repositories are untrusted, so every path is
 * checked here, and links are replaced with copies. An installed package contains only directories and regular files.
 */
import { posix } from "node:path";
import { DownloadError } from "./download-error.ts";

/** The maximum size of a package in bytes, both before and after decompression. */
export const maxPackageSize = 256 * 2 ** 20;
const maxFiles = 50_000;
/** The maximum number of links in one path, as on Linux. */
const maxLinks = 40;

export interface PackageFile {
  readonly content: Buffer;
  readonly isExecutable: boolean;
}

/** An entry of an archive or repository. The target of a link is relative to the link's directory. */
export type PackageEntry = PackageFile | { readonly target: string };

export interface ResolvedFiles {
  /** The regular files, keyed by relative path. */
  readonly files: ReadonlyMap<string, PackageFile>;
  /** The paths of the links that were left out because they do not lead to a file or directory in the package. */
  readonly skippedLinks: readonly string[];
}

/** A directory's entries, keyed by name. */
type Folder = Map<string, PackageEntry | Folder>;

export const tooLargeError = (): DownloadError =>
  new DownloadError(
    `The package is larger than ${maxPackageSize / 2 ** 20} MiB or has more than ${maxFiles} files. Publish the module without the other files.`,
  );

/** Counts entries and their bytes, and throws a {@link DownloadError} as soon as either exceeds its limit. */
export function createSizeLimit(): (bytes: number) => void {
  let [count, size] = [0, 0];
  return (bytes) => {
    count += 1;
    size += bytes;
    if (count > maxFiles || size > maxPackageSize) throw tooLargeError();
  };
}

/**
 * Returns the regular files that the entries amount to. A later entry replaces an earlier one with the same path.
 *
 * @throws DownloadError if a path is unsafe, or if the copies of linked files exceed the size limit
 */
export function resolveEntries(
  entries: Iterable<readonly [path: string, entry: PackageEntry]>,
): ResolvedFiles {
  const root: Folder = new Map();
  for (const [path, entry] of entries) insertEntry(root, path, entry);
  const files = new Map<string, PackageFile>();
  const skippedLinks: string[] = [];
  const count = createSizeLimit();
  /** @param trail the folders from the root to the current one. `visiting` also has those that were left through links. */
  const visit = (trail: readonly Folder[], prefix: string, visiting: readonly Folder[]): void => {
    for (const name of trail.at(-1)!.keys()) {
      const found = follow(trail, name);
      const path = `${prefix}${name}`;
      count(found !== undefined && "content" in found ? found.content.length : 0);
      if (path.length > maxPathLength) throw unsafePathError(path);
      if (found !== undefined && "content" in found) files.set(path, found);
      else if (found === undefined || visiting.includes(found.at(-1)!)) skippedLinks.push(path);
      else visit(found, `${path}/`, [...visiting, found.at(-1)!]);
    }
  };
  visit([root], "", [root]);
  return { files, skippedLinks };
}

/** The length of the longest path that macOS accepts. */
const maxPathLength = 1024;

const unsafePathError = (path: string): DownloadError =>
  new DownloadError(
    `The package contains the unsafe path ${JSON.stringify(path.slice(0, 200))}. Report this to the module's author.`,
  );

function insertEntry(root: Folder, path: string, entry: PackageEntry): void {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  // The names of systemd units contain backslashes, but OpenTofu reads one in a module's path as a separator.
  const isUnsafe = posix.isAbsolute(path) || path.split(/[/\\]/).includes("..") || /\p{Cc}/u.test(path);
  if (isUnsafe || names.length === 0 || path.length > maxPathLength) throw unsafePathError(path);
  // The configuration of a nested repository could make Git start programs.
  if (names.some((name) => name.toLowerCase() === ".git")) return;
  let folder = root;
  for (const name of names.slice(0, -1)) {
    const next = folder.getOrInsertComputed(name, () => new Map());
    if (!(next instanceof Map)) throw unsafePathError(path);
    folder = next;
  }
  folder.set(names.at(-1)!, entry);
}

/** Resolves a name as the kernel would. Returns a file, the trail to a folder, or undefined if it leaves the package. */
function follow(start: readonly Folder[], first: string): PackageFile | readonly Folder[] | undefined {
  const trail = [...start];
  const pending = [first];
  let links = 0;
  for (let name = pending.shift(); name !== undefined; name = pending.shift()) {
    if (name === "" || name === ".") continue;
    if (name === "..") {
      trail.pop();
      if (trail.length === 0) return undefined;
      continue;
    }
    const entry = trail.at(-1)!.get(name);
    if (entry instanceof Map) trail.push(entry);
    else if (entry === undefined || "content" in entry) return pending.length === 0 ? entry : undefined;
    else if (++links > maxLinks || posix.isAbsolute(entry.target) || entry.target.length > maxPathLength)
      return undefined;
    else pending.unshift(...entry.target.split("/"));
  }
  return trail;
}

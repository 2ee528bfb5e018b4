/**
 * @module Resolves a path as the kernel does and records the symbolic links on the way. Unlike `realpath`, it also resolves
 * paths that do not exist yet. Source: path_resolution(7).
 */
import { lstatSync, readlinkSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";

/** The result of resolving a path. All paths are absolute, and their parent directories contain no symbolic links. */
export interface ResolvedPath {
  /**
   * The resolved path without following a symbolic link in the last component. This is the path that `unlink` and
   * `rename` act on.
   */
  readonly entry: string;
  /** The path of the file that `open` would access, after following all links. */
  readonly target: string;
  /** The links that were followed to reach the target. */
  readonly links: readonly string[];
}

/** The maximum number of symbolic links that Linux follows in one path. */
const maxLinks = 40;

/**
 * Resolves a path, relative to the working directory. Missing components are treated as directories.
 *
 * @throws the file system's error if a component cannot be inspected, because it might be a link
 */
export function resolvePath(path: string): ResolvedPath {
  const links: string[] = [];
  const walk = (start: string, text: string): Omit<ResolvedPath, "links"> => {
    let target = isAbsolute(text) ? "/" : start;
    let entry = target;
    for (const name of text.split("/").filter((part) => part !== "")) {
      entry = join(target, name);
      target = isLink(entry) ? follow(entry) : entry;
    }
    return { entry, target };
  };
  const follow = (link: string): string => {
    if (links.push(link) > maxLinks) throw systemError("ELOOP", "too many symbolic links");
    const text = readlinkSync(link);
    // Node replaces invalid UTF-8 in a link target with U+FFFD, so continuing would check a different path than the
    // kernel follows.
    if (text.includes("\uFFFD"))
      throw systemError("EILSEQ", "the target of a symbolic link is not valid UTF-8");
    return walk(dirname(link), text).target;
  };
  return { ...walk(process.cwd(), path), links };
}

/**
 * Checks whether `path` is equal to or inside `directory`. Both must be absolute paths with symbolic links resolved.
 */
export const isInside = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(directory === "/" ? "/" : `${directory}/`);

/** Creates an error that looks like a Node.js system error, so that its message is shown to the user. */
export const systemError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code, syscall: "open" });

function isLink(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOTDIR") return false;
    throw error;
  }
}

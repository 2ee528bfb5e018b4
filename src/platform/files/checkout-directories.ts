/**
 * @module Determines which directories belong to the Git checkout that contains the configuration. File access is
 * confined to them, because the configuration may be malicious.
 */
import { existsSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { dirname, join, relative } from "node:path";
import { isInside, type ResolvedPath, resolvePath } from "./resolve-path.ts";

/**
 * Returns the root of the Git working tree that contains `directory`, or undefined outside a repository. A repository
 * that contains the user's home directory is assumed to be a dotfiles repository and is ignored.
 */
export function findWorkingTree(directory: string): string | undefined {
  if (existsSync(join(directory, ".git")))
    return resolveInHomes(".").some((home) => isInside(home, directory)) ? undefined : directory;
  return directory === "/" ? undefined : findWorkingTree(dirname(directory));
}

/**
 * Checks whether a resolved path below `root` is in `.git` or `~/.ssh`. These directories are protected even inside a
 * checkout, because they contain credentials and settings that start programs.
 */
export const isProtected = (path: string, root: string): boolean =>
  /(?:^|\/)\.git(?:\/|$)/i.test(relative(root, path)) ||
  resolveInHomes(".ssh").some((directory) => isInside(path, directory));

/**
 * Checks whether a path follows a symbolic link in a checkout to a location that is outside that checkout or protected.
 * @param fallback the directory that counts as the checkout of its links if they are not in a Git working tree
 */
export const leavesCheckout = ({ links, target }: ResolvedPath, fallback: string | undefined): boolean =>
  links.some((link) => {
    const isSuspect = fallback !== undefined && isInside(link, fallback);
    const checkout = findWorkingTree(dirname(link)) ?? (isSuspect ? fallback : undefined);
    return checkout !== undefined && (!isInside(target, checkout) || isProtected(target, checkout));
  });

const resolvedInHomes = new Map<string, readonly string[]>();

/**
 * Resolves a path such as `.ssh` against both `$HOME` and the home directory from the passwd database. The two can
 * differ, and OpenSSH uses the latter.
 */
function resolveInHomes(name: string): readonly string[] {
  return resolvedInHomes.getOrInsertComputed(name, () =>
    [homedir, () => userInfo().homedir].flatMap((home) => {
      try {
        return resolvePath(join(home(), name)).target;
      } catch {
        // The user has no passwd entry, or cannot access the directory.
        return [];
      }
    }),
  );
}

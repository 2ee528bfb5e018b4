/** @module Tracks the directories that Conn3x created on one host, and the instances that still use them. */

/** The paths that one instance uses. */
interface DirectoryUse {
  readonly paths: readonly string[];
  /** Whether the instance also needs the parents of its paths. */
  readonly needsParents: boolean;
}

/** The origins and users of the directories on one host, as far as the current run has seen them. */
export class DirectoryRegistry {
  /** The directories that Conn3x created. */
  readonly created = new Set<string>();
  /** The directories that existed before a step filled them, such as the empty directory of a checkout. */
  readonly existing = new Set<string>();
  readonly #uses = new Map<string, DirectoryUse>();

  /** Registers paths for the object with the given key, in addition to those that it already uses. */
  use(object: string, { paths, needsParents }: DirectoryUse): void {
    const known = this.#uses.get(object);
    this.#uses.set(object, {
      paths: known === undefined ? paths : [...new Set([...known.paths, ...paths])],
      needsParents: needsParents || known?.needsParents === true,
    });
  }

  /** Unregisters an object that is being removed. */
  release(object: string): void {
    this.#uses.delete(object);
  }

  /** Checks whether a registered object has the directory itself as one of its paths. */
  isDeclared(directory: string): boolean {
    return this.#some(({ paths }) => paths.includes(directory));
  }

  /** Checks whether a registered object needs the directory, either as one of its paths or as a parent of one. */
  isNeeded(directory: string): boolean {
    const prefix = `${directory}/`;
    return this.#some(({ paths, needsParents }) =>
      paths.some((path) => path === directory || (needsParents && path.startsWith(prefix))),
    );
  }

  #some(matches: (use: DirectoryUse) => boolean): boolean {
    for (const use of this.#uses.values()) if (matches(use)) return true;
    return false;
  }
}

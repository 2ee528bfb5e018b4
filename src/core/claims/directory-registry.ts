/** @module Tracks the directories that Conn3x created on one host, and the instances that still use them. */
import { withAncestors } from "../../values/host-path.ts";

/** The paths that one instance uses. */
interface DirectoryUse {
  readonly paths: readonly string[];
  /** Whether the instance also needs the parents of its paths. */
  readonly needsParents: boolean;
  /** The paths that must be a file or a link. A directory at such a path is not protected. */
  readonly files?: readonly string[] | undefined;
}

/** The origins and users of the directories on one host, as far as the current run has seen them. */
export class DirectoryRegistry {
  /** The directories that Conn3x created. */
  readonly created = new Set<string>();
  /** The directories that existed before a step filled them, such as the empty directory of a checkout. */
  readonly existing = new Set<string>();
  readonly #uses = new Map<string, DirectoryUse>();
  /** How often each path occurs among the paths of the registered objects. */
  readonly #declared = new Map<string, number>();
  /** The same counts, including the parents that the objects need. */
  readonly #needed = new Map<string, number>();

  /** Registers paths for the object with the given key, in addition to those that it already uses. */
  use(object: string, { paths, needsParents, files }: DirectoryUse): void {
    const known = this.#uses.get(object);
    this.release(object);
    const use = {
      paths: known === undefined ? paths : [...new Set([...known.paths, ...paths])],
      needsParents: needsParents || known?.needsParents === true,
      files,
    };
    this.#uses.set(object, use);
    this.#count(use, 1);
  }

  /** Unregisters an object that is being removed. */
  release(object: string): void {
    const use = this.#uses.get(object);
    if (use !== undefined) this.#count(use, -1);
    this.#uses.delete(object);
  }

  /** Checks whether a registered object has the directory itself as one of its paths. */
  isDeclared(directory: string): boolean {
    return this.#declared.has(directory);
  }

  /** Checks whether a registered object needs the directory, either as one of its paths or as a parent of one. */
  isNeeded(directory: string): boolean {
    return this.#needed.has(directory);
  }

  #count({ paths, needsParents, files = [] }: DirectoryUse, change: 1 | -1): void {
    const mayBeDirectory = (path: string) => !files.includes(path);
    const needed = needsParents ? paths.flatMap(withAncestors) : paths;
    addToCounts(this.#declared, paths.filter(mayBeDirectory), change);
    addToCounts(this.#needed, needed.filter(mayBeDirectory), change);
  }
}

function addToCounts(counts: Map<string, number>, paths: readonly string[], change: number): void {
  for (const path of paths) {
    const count = (counts.get(path) ?? 0) + change;
    if (count === 0) counts.delete(path);
    else counts.set(path, count);
  }
}

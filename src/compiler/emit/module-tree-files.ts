/**
 * @module Generates the files for a configuration and all of its local modules. Each directory receives its own
 * generated files.
 */
import { relative } from "node:path";
import type { Configuration } from "../model.ts";

export interface GeneratedFilesInDirectory {
  /**
   * The path relative to the root module, such as `modules/web` or `../shared`. It is empty for the root module itself.
   */
  readonly directory: string;
  /**
   * The generated file contents, keyed by file name. Even if the map is empty, the caller must remove stale generated
   * files from the directory.
   */
  readonly outputs: ReadonlyMap<string, string>;
}

/**
 * Generates the files for the root module and for each local module.
 *
 * @param configuration a configuration without errors
 * @param emit generates the files for one directory
 */
export const emitTree = (
  configuration: Configuration,
  emit: (configuration: Configuration) => ReadonlyMap<string, string>,
): readonly GeneratedFilesInDirectory[] =>
  collectConfigurations(configuration).map((one) => ({
    directory: relative(configuration.directory, one.directory),
    outputs: emit(one),
  }));

/** Returns the given configuration followed by the configurations of all its local modules, without duplicates. */
export function collectConfigurations(configuration: Configuration): readonly Configuration[] {
  const found = new Set<Configuration>();
  const visit = (one: Configuration): void => {
    if (found.has(one)) return;
    found.add(one);
    for (const { configuration: called } of one.modules.values()) if (called !== undefined) visit(called);
  };
  visit(configuration);
  return [...found];
}

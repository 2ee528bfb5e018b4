/** @module Determines which files in a directory belong to its configuration. */
import { basename } from "node:path";

/** The type of a configuration file. `circuit` files are compiled, and `tofu` files are read directly by OpenTofu. */
export type ConfigurationFileType = "circuit" | "tofu";

const endings: readonly (readonly [string, ConfigurationFileType])[] = [
  [".circuit.hcl", "circuit"],
  [".tf", "tofu"],
  [".tofu", "tofu"],
];

/** Returns the type of a configuration file from its name or path, or undefined if it is not a configuration file. */
export function getSourceType(name: string): ConfigurationFileType | undefined {
  const base = basename(name);
  if (base.startsWith(".") || base.endsWith("~") || (base.startsWith("#") && base.endsWith("#")))
    return undefined;
  const plain = isJsonSource(base) ? base.slice(0, -".json".length) : base;
  return endings.find(([ending]) => plain.endsWith(ending))?.[1];
}

/** Checks whether a configuration file uses the JSON syntax. */
export const isJsonSource = (name: string): boolean => name.endsWith(".json");

/**
 * Returns the sorted names of the configuration files in a directory. As in OpenTofu, `a.tofu` takes precedence over
 * `a.tf`.
 *
 * @param names the names of all files in the directory
 */
export function selectSourceNames(names: Iterable<string>): readonly string[] {
  const all = [...names].filter((name) => getSourceType(name) !== undefined);
  const shadowed = new Set(all.map(getShadowedName));
  return all.filter((name) => !shadowed.has(name)).sort();
}

/** Returns the name of the `.tf` file that OpenTofu skips because of a `.tofu` file, or undefined for any other file. */
export const getShadowedName = (name: string): string | undefined =>
  /\.tofu(\.json)?$/.test(name) ? name.replace(/\.tofu(\.json)?$/, ".tf$1") : undefined;

/** Checks whether a name or path denotes an override file, which OpenTofu merges into the blocks of the other files. */
export const isOverride = (name: string): boolean =>
  /(^|_)override\.(tf|tofu)(\.json)?$/.test(basename(name));

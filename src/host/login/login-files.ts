/**
 * @module Looks up the current paths of a login's files in the provider's `circuit_files` map.
 *
 * The paths often differ between CI jobs, but OpenTofu refreshes and destroys an instance with only its stored `ssh`
 * block. The private data of an instance therefore records which entry of the map supplied its paths.
 */

import { isEntries } from "../../values/compact-entries.ts";
import { setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { stringType } from "../../values/type.ts";
import { isNull, isUnknown, nullValue, type Value } from "../../values/value.ts";

/** The SSH settings that name a file on the controller and cannot change which machine is managed. */
export const loginFileSettings: readonly string[] = [
  "private_key_file",
  "certificate_file",
  "known_hosts_file",
];

/** The evaluated `circuit_files` setting of the provider. */
export interface LoginFiles {
  /**
   * Returns the name of the entry that has the same paths as an `ssh` block, or undefined if there is none.
   * @param preferred the name to return if several entries match
   */
  findEntry(ssh: Value | undefined, preferred?: string): string | undefined;
  /** Returns an `ssh` block with the paths of an entry, or undefined if the entry is missing or has the same paths. */
  withCurrentPaths(ssh: Value | undefined, entry: string | undefined): Value | undefined;
}

/** Indexes the provider's `circuit_files` map. Entries with unknown paths are ignored. */
export function indexLoginFiles(map: Value | undefined): LoginFiles {
  const entries = map !== undefined && isEntries(map.data) ? map.data : new Map<string, Value>();
  const namesByPaths = new Map<string | undefined, string>();
  // The entry of a whole circuit is preferred to that of a host, because it remains when the host is removed.
  for (const [name, entry] of entries) {
    const paths = serializePaths(entry);
    if (paths !== undefined && (!namesByPaths.has(paths) || !name.includes("/")))
      namesByPaths.set(paths, name);
  }
  return {
    findEntry(ssh, preferred) {
      const paths = entries.size === 0 ? undefined : serializePaths(ssh);
      if (paths === undefined) return undefined;
      const isPreferred = preferred !== undefined && serializePaths(entries.get(preferred)) === paths;
      return isPreferred ? preferred : namesByPaths.get(paths);
    },
    withCurrentPaths(ssh, name) {
      const entry = name === undefined ? undefined : entries.get(name);
      const paths = serializePaths(entry);
      if (ssh === undefined || paths === undefined || paths === serializePaths(ssh)) return undefined;
      return copyLoginFiles(entry!, ssh);
    },
  };
}

/** Returns the `ssh` block `target` with the paths of `source`, which is an `ssh` block or a map of settings. */
export const copyLoginFiles = (source: Value, target: Value): Value =>
  loginFileSettings.reduce(
    (ssh, name) => setPath(ssh, at(name), () => getSetting(source, name) ?? nullValue(stringType)),
    target,
  );

/** Checks whether two `ssh` blocks set the same file settings, regardless of the paths. */
export const haveSameFileSettings = (first: Value, second: Value): boolean =>
  loginFileSettings.every(
    (name) => (getSetting(first, name) === undefined) === (getSetting(second, name) === undefined),
  );

function getSetting({ data }: Value, name: string): Value | undefined {
  const value = isEntries(data) ? data.get(name) : undefined;
  return value === undefined || isNull(value) ? undefined : value;
}

/** Returns a lookup key for the paths, or undefined if there is no path or one of them is unknown. */
function serializePaths(settings: Value | undefined): string | undefined {
  if (settings === undefined) return undefined;
  const paths = loginFileSettings.map((name) => getSetting(settings, name));
  if (paths.every((path) => path === undefined) || paths.some((path) => path && isUnknown(path)))
    return undefined;
  return JSON.stringify(paths.map((path) => path?.data));
}

/**
 * @module Manages the control groups of a lab. Each host has its own group, so that the systemd instances do not share
 * a tree. The groups also provide a list of the lab's processes that survives any crash.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rmdir } from "node:fs/promises";
import { join } from "node:path";

/**
 * Returns the hierarchies in which systemd tracks processes. With cgroup v2, this is the unified hierarchy. With v1,
 * these are the named systemd hierarchy and the v2 tree of the hybrid layout. See cgroups(7).
 */
function hierarchies(): readonly string[] {
  const root = "/sys/fs/cgroup";
  if (existsSync(join(root, "cgroup.controllers"))) return [root];
  return [join(root, "systemd"), join(root, "unified")].filter((path) =>
    existsSync(join(path, "cgroup.procs")),
  );
}

/** Returns a group's directory in each hierarchy. `path` is `conn3x-lab-ID` or `conn3x-lab-ID/HOST`. */
export function groupDirectories(path: string): readonly string[] {
  return hierarchies().map((hierarchy) => join(hierarchy, path));
}

export async function makeGroup(path: string): Promise<readonly string[]> {
  const directories = groupDirectories(path);
  for (const directory of directories) await mkdir(directory, { recursive: true });
  return directories;
}

/** Returns the IDs of the processes directly in a group, excluding its subgroups. */
export function members(directory: string): readonly number[] {
  try {
    const ids = readFileSync(join(directory, "cgroup.procs"), "utf8").split("\n").filter(Boolean).map(Number);
    // The kernel lists a process outside our PID namespace as 0.
    return ids.filter((id) => id > 0);
  } catch {
    // The group has been removed or is being removed.
    return [];
  }
}

function subgroups(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => join(directory, entry.name));
  } catch {
    return [];
  }
}

/** Returns the IDs of the processes in a group and all its subgroups. */
export function allMembers(directory: string): readonly number[] {
  return [...members(directory), ...subgroups(directory).flatMap(allMembers)];
}

/** Removes a group and its subgroups, which must not contain any processes. */
export async function removeGroup(directory: string): Promise<void> {
  for (const below of subgroups(directory)) await removeGroup(below);
  await rmdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
}

/** @module Locates the executable of a plug-in by name. */
import { createHash } from "node:crypto";
import { createReadStream, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import type { PluginLoadContext } from "../plugin-opt-in.ts";
import { isProgramName } from "../settings-file.ts";
import { pluginError } from "./plugin-error.ts";
import { isPrivateGroup } from "./user-private-group.ts";

export interface PluginExecutable {
  /** The absolute path of the executable, with symbolic links resolved. */
  readonly path: string;
  /** The checksum of the executable, written as `sha256:` followed by 64 hexadecimal digits. */
  readonly checksum: string;
}

/**
 * Searches the plug-in directories and the PATH for an executable, and computes its checksum.
 *
 * @throws PluginError if the file is missing or unreadable, or if another user could replace it
 */
export async function findProgram(name: string, context: PluginLoadContext): Promise<PluginExecutable> {
  const directories = listPluginDirectories(context);
  // Ignore relative PATH entries, because the current directory may be untrusted.
  const searched = [...directories, ...(context.environment.PATH ?? "").split(":").filter(isAbsolute)];
  const found = isProgramName(name)
    ? searched.map((directory) => join(directory, name)).find(isFile)
    : undefined;
  if (found === undefined)
    throw pluginError(
      name,
      "is not installed",
      `Install the plug-in on the PATH or in one of these directories:\n  ${directories.join("\n  ")}`,
    );
  const path = realpathSync(found);
  const owners = [0, process.getuid?.(), statSync(context.directory).uid];
  const exposed = findUnsafePermissions(path, owners) ?? findUnsafePermissions(found, owners);
  if (exposed !== undefined)
    throw pluginError(
      name,
      "has unsafe permissions",
      `${exposed}, so another user could replace the plug-in. Fix the ownership or permissions, or install the plug-in elsewhere.`,
    );
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash).catch((error: unknown) => {
    throw pluginError(name, "is not readable", `Could not read ${path}: ${systemErrorSentence(error)}`);
  });
  return { path, checksum: `sha256:${hash.digest("hex")}` };
}

/**
 * Returns the plug-in directories in search order. Empty and relative values are ignored, as the XDG Base Directory
 * Specification requires.
 */
function listPluginDirectories({ directory, environment }: PluginLoadContext): readonly string[] {
  const user = environment.XDG_DATA_HOME || join(environment.HOME ?? "", ".local/share");
  const system = (environment.XDG_DATA_DIRS || "/usr/local/share:/usr/share").split(":");
  const shared = [user, ...system].filter(isAbsolute).map((data) => join(data, "conn3x/plugins"));
  return [resolve(directory, ".conn3x/plugins"), ...shared];
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Checks whether an untrusted user could modify a plug-in's executable or its parent directories, and thus replace it
 * after its checksum is verified. Returns a description of the first problem, or undefined if the permissions are safe.
 */
function findUnsafePermissions(path: string, owners: readonly (number | undefined)[]): string | undefined {
  const status = statSync(path);
  if (!owners.includes(status.uid)) return `${path} is owned by user ${status.uid}`;
  const isSticky = status.isDirectory() && (status.mode & 0o1000) !== 0;
  if ((status.mode & 0o002) !== 0 && !isSticky) return `${path} is world-writable`;
  if ((status.mode & 0o020) !== 0 && !isSticky && !isPrivateGroup(status))
    return `${path} is writable by group ${status.gid}`;
  return path === dirname(path) ? undefined : findUnsafePermissions(dirname(path), owners);
}

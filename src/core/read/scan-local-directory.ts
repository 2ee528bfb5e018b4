/**
 * @module Scans source directories on the controller. The same directory is often deployed to many hosts, so concurrent
 * scans are deduplicated and file hashes are cached.
 */
import { lstat, readdir, readlink } from "node:fs/promises";
import { join } from "node:path";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { checkConfiguredPath } from "../../platform/files/file-access-boundary.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalEntry, LocalTree, LocalTreeRequest } from "../../resources/framework/local-tree.ts";
import { createExcludeMatcher } from "../../resources/framework/local-tree.ts";
import type { Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { hashFile } from "./local-files.ts";

const pendingWalks = new Map<string, Promise<LocalTree>>();
const hashes = new Map<string, { readonly version: string; readonly sha256: string }>();

/**
 * Recursively lists a resource's source directory on the controller. Returns undefined if the resource type does not
 * use one or the relevant settings are not known yet.
 */
export function readLocalTree(kind: Kind, config: Value): Promise<LocalTree> | undefined {
  const request = kind.localTree?.(plainObject(config));
  if (request === undefined) return undefined;
  const key = JSON.stringify(request);
  const tree = pendingWalks.get(key) ?? walk(request).finally(() => pendingWalks.delete(key));
  pendingWalks.set(key, tree);
  return tree;
}

async function walk({ path: root, exclude }: LocalTreeRequest): Promise<LocalTree> {
  const isExcluded = createExcludeMatcher(exclude);
  const entries = new Map<string, LocalEntry>();
  const visit = async (prefix: string): Promise<void> => {
    checkConfiguredPath(join(root, prefix), "read");
    for (const base of (await readdir(join(root, prefix))).sort()) {
      const name = prefix + base;
      if (isExcluded(name)) continue;
      const entry = await readEntry(join(root, name));
      entries.set(name, entry);
      if (entry.type === "directory") await visit(`${name}/`);
    }
  };
  try {
    await visit("");
    return { entries };
  } catch (error) {
    return {
      problem: `Could not read ${(error as NodeJS.ErrnoException).path ?? root} on the controller: ${systemErrorText(error)}`,
    };
  }
}

/**
 * The minimum age, in milliseconds, of a file whose hash is cached. File timestamps are coarse, so a newer file could
 * change again without a new timestamp.
 */
const minCacheAgeMs = 2000;

async function readEntry(path: string): Promise<LocalEntry> {
  const found = await lstat(path);
  if (found.isDirectory()) return { type: "directory" };
  if (found.isSymbolicLink()) return { type: "link", target: await readlink(path) };
  if (!found.isFile()) return { type: "other" };
  const version = `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`;
  const isSettled = Date.now() - found.ctimeMs > minCacheAgeMs;
  const known = hashes.get(path);
  const sha256 = known?.version === version ? known.sha256 : await hashFile(path);
  if (isSettled) hashes.set(path, { version, sha256 });
  return { type: "file", sha256, executable: (found.mode & 0o100) !== 0 };
}

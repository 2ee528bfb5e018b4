/** @module Reads modules on demand from the pack that `scripts/pack-modules.mjs` builds. */
import { isAscii } from "node:buffer";
import { fstatSync } from "node:fs";
import { openSync } from "../files/write.ts";
import { createBundleCache, createUserCache } from "./cache-file.ts";
import { openEntries } from "./indexed-entries.ts";
import { createModuleLoader, type ModuleLoader } from "./module-loader.ts";

/**
 * Opens a pack. It stays open, so that an upgrade of the installation cannot mix two versions in a long run. The cache is
 * stored next to the pack if the current user owns the pack, and otherwise in the user's cache directory.
 *
 * @param file an absolute path. Modules see its directory as `__dirname`.
 */
export function openModulePack(file: string): ModuleLoader {
  const descriptor = openSync(file, "r");
  const sources = openEntries(descriptor);
  const { uid } = fstatSync(descriptor);
  const identity = sources.get("sha256")!.toString();
  const cache = uid === process.getuid?.() ? createBundleCache(file, identity) : createUserCache(identity);
  const readSource = (id: string): string | undefined => {
    const bytes = sources.get(id);
    // ASCII is decoded as Latin-1, which is ten times faster than UTF-8.
    return bytes?.toString(isAscii(bytes) ? "latin1" : "utf8");
  };
  return createModuleLoader(file, readSource, cache);
}

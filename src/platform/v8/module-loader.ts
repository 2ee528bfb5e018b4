/**
 * @module Loads the CommonJS modules of the CLI and the provider with V8's code cache.
 *
 * The cache contains only bytecode, and no data from any run. Without it, the program just starts more slowly.
 */
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { Script } from "node:vm";
import type { CodeCacheFile } from "./cache-file.ts";
import * as flags from "./flags.ts";

export interface ModuleLoader {
  /** Returns the exports of a module. The ID of a source file is its path, such as `src/cli/cli.ts`. */
  load(id: string): unknown;
  /** Adds the bytecode of this run to the cache, unless enough runs have done so for each loaded module. */
  saveCodeCache(): void;
}

/**
 * The number of runs that add to the bytecode of a module. The last byte of its entry counts them. One run does not execute
 * enough of the code. For example, the first apply reads no state, and the provider first starts only to return its schema.
 */
const contributingRuns = 4;

/**
 * Creates a loader, which modules receive as their `require`.
 * @param file the absolute path that modules see as `__filename`
 * @param readSource returns the code of a module, or undefined if Node.js should resolve the ID
 */
export function createModuleLoader(
  file: string,
  readSource: (id: string) => string | undefined,
  cache: CodeCacheFile | undefined,
): ModuleLoader {
  const [requireFile, directory] = [createRequire(file), dirname(file)];
  // If V8 discarded unused bytecode, a cache that is saved after a long run would lack the start-up code.
  const cacheFlags = flags.setFlags({ "flush-bytecode": false });
  const cached = cache?.open();
  const incomplete: { readonly id: string; readonly script: Script; readonly runs: number }[] = [];
  // A second copy of this module would lose track of the current flags.
  const modules = new Map<string, unknown>([["src/platform/v8/flags.ts", flags]]);

  function load(id: string): unknown {
    return modules.getOrInsertComputed(id, () => evaluate(id));
  }

  function evaluate(id: string): unknown {
    const source = readSource(id);
    // The modules of Node.js have a built-in cache, with which they load three times faster.
    if (source === undefined) return flags.withFlags(flags.defaultFlags, () => requireFile(id));
    const wrapped = `(function (module, require, __filename, __dirname) {${source}\n})`;
    const entry = cached?.get(id);
    const options = { filename: id, cachedData: entry?.subarray(0, -1) };
    const script = flags.withFlags(cacheFlags, () => new Script(wrapped, options));
    const runs = script.cachedDataRejected === false ? entry!.at(-1)! : 0;
    if (runs < contributingRuns) incomplete.push({ id, script, runs });
    const module = { exports: {} };
    script.runInThisContext()(module, load, file, directory);
    return module.exports;
  }

  function collectEntries(): Map<string, Buffer> {
    const entries = new Map<string, Buffer>();
    for (const id of cached?.listNames() ?? []) {
      const entry = cached?.get(id);
      if (entry !== undefined) entries.set(id, entry);
    }
    for (const { id, script, runs } of incomplete)
      entries.set(id, Buffer.concat([script.createCachedData(), Buffer.of(runs + 1)]));
    return entries;
  }

  return {
    load,
    saveCodeCache() {
      if (incomplete.length > 0) cache?.write(() => flags.withFlags(cacheFlags, collectEntries));
    },
  };
}

/**
 * @module Runs a bundle with V8's code cache, which saves parsing megabytes and compiling the functions that every run calls.
 *
 * A cache holds bytecode and no value of any run. Where it cannot be read or written the program only starts more slowly.
 */
import { isAscii } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { Script } from "node:vm";
import { type CacheFile, cacheBeside, cacheOfUser } from "./cache-file.ts";
import { keepBytecode, restoreFlags } from "./flags.ts";

export interface CachedModule<Exports> {
  readonly exports: Exports;
  /** Whether V8 accepted a cache. */
  readonly wasCached: boolean;
  /**
   * Adds the functions that have run to the cache, unless that is complete. For the end of the process: it restores V8's flags.
   */
  save(): void;
}

/**
 * Runs that add to a cache; their number so far is its last byte. One is not enough: a first apply reads no state, and the first
 * start of a provider is only asked for its schema.
 */
const contributingRuns = 4;

/**
 * The cache lies beside the module if that belongs to this user, else in the user's cache directory.
 *
 * @param file absolute path of a CommonJS module
 */
export function requireCached<Exports>(file: string): CachedModule<Exports> {
  const { ino, size, ctimeMs, uid } = statSync(file);
  const identity = `${ino}-${size}-${ctimeMs}`;
  const cache = uid === process.getuid?.() ? cacheBeside(file, identity) : cacheOfUser(identity);
  const bytes = readFileSync(file);
  // Decoding UTF-8 takes ten times as long.
  return runCached(file, bytes.toString(isAscii(bytes) ? "latin1" : "utf8"), cache);
}

/** @param source of a CommonJS module, which takes `file` for its location */
export function runCached<Exports>(file: string, source: string, cache?: CacheFile): CachedModule<Exports> {
  const wrapped = `(function (module, exports, require, __filename, __dirname) {${source}\n})`;
  const cached = cache?.read();
  const script = new Script(wrapped, { filename: file, cachedData: cached?.subarray(0, -1) });
  const loaded = { exports: {} as Exports };
  script.runInThisContext()(loaded, loaded.exports, createRequire(file), file, dirname(file));
  const wasCached = script.cachedDataRejected === false;
  const runs = wasCached ? cached!.at(-1)! : 0;
  const isComplete = runs >= contributingRuns;
  if (!isComplete) keepBytecode();
  return {
    exports: loaded.exports,
    wasCached,
    save() {
      if (isComplete) return;
      restoreFlags();
      cache?.write(() => Buffer.concat([script.createCachedData(), Buffer.of(runs + 1)]));
    },
  };
}

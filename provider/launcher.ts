/**
 * @module The entry point of the provider executable. It runs the embedded bundle of `main.ts` with a V8 code cache,
 * because an engine starts its provider several times per command. The cache cannot be stored next to the executable,
 * since the dependency lock file has a checksum of that directory.
 */
import { createUserCache } from "../src/platform/v8/cache-file.ts";
import { runCached } from "../src/platform/v8/code-cache.ts";

/** Returns the source code of the bundle. `scripts/bundle.mjs` defines this function. */
declare function readBundleSource(): string;
declare const bundleSha256: string;

// Ctrl-C signals the whole process group. If it killed the provider during startup, OpenTofu would receive no handshake
// and print a long, misleading error.
process.on("SIGINT", () => undefined);

const provider = runCached(__filename, readBundleSource(), createUserCache(bundleSha256));
process.on("exit", (status) => {
  if (status === 0) provider.save();
});

/**
 * @module What the provider's file consists of: the bundle of `main.ts` as text, which is run with a code cache. An engine
 * starts its provider several times for each command. The cache cannot lie beside the program, since the lock file has a checksum
 * of that directory.
 */
import { createUserCache } from "../src/platform/v8/cache-file.ts";
import { runCached } from "../src/platform/v8/code-cache.ts";

/** Defined by `scripts/bundle.mjs`. */
declare function readBundleSource(): string;
declare const bundleSha256: string;

// ^C goes to the whole process group: a provider that it ends while it still loads would leave OpenTofu with a program that
// reported nothing, and its user with a page about that.
process.on("SIGINT", () => undefined);

const provider = runCached(__filename, readBundleSource(), createUserCache(bundleSha256));
process.on("exit", (status) => {
  if (status === 0) provider.save();
});

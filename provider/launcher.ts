/**
 * @module The entry point of the provider executable. It uses a V8 code cache to start faster, because OpenTofu starts
 * the provider several times per command. The cache is stored in the user's cache directory, because writing next to
 * the executable would break the checksum in `.terraform.lock.hcl`.
 */
import { createUserCache } from "../src/platform/v8/cache-file.ts";
import { createModuleLoader } from "../src/platform/v8/module-loader.ts";

/** Returns the provider's bundled JavaScript source. `scripts/bundle.mjs` injects this function at build time. */
declare function readBundleSource(): string;
declare const bundleSha256: string;

// Ctrl-C signals the whole process group. If it killed the provider during startup, OpenTofu would receive no handshake
// and print a long, misleading error.
process.on("SIGINT", () => undefined);

// The provider is a single module, because every engine command requests the schemas of all kinds.
const readSource = (id: string): string | undefined => (id === "provider" ? readBundleSource() : undefined);
const loader = createModuleLoader(__filename, readSource, createUserCache(bundleSha256));
loader.load("provider");
process.on("exit", (status) => {
  if (status === 0) loader.saveCodeCache();
});

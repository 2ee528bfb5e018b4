/**
 * @module Loads `refuse-connections.cjs` into the test process and into each Node.js process below it, and reads the
 * attempts that they record. Importing this module installs the guard.
 */
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

// Each worker has its own copy and log. Both are public, because some tests run a program as another user.
const directory = mkdtempSync(join(process.env.CONN3X_TEST_BUNDLES!, "network-guard-"));
const [preload, log] = [join(directory, "refuse-connections.cjs"), join(directory, "attempts")];
copyFileSync(join(import.meta.dirname, "refuse-connections.cjs"), preload);
writeFileSync(log, "");
for (const [path, mode] of [
  [directory, 0o755],
  [preload, 0o644],
  [log, 0o666],
] as const)
  chmodSync(path, mode);
createRequire(import.meta.url)(preload);

// A proxy on loopback would relay any connection, and npm's search for its own updates would fail a test.
for (const name of Object.keys(process.env))
  if (/^(?:https?|all)_proxy$/i.test(name)) delete process.env[name];
process.env.npm_config_update_notifier = "false";

/** Returns the refused connections since the previous call, each as `HOST:PORT`. */
export function takeRefusedConnections(): string[] {
  const text = readFileSync(log, "utf8");
  if (text !== "") writeFileSync(log, "");
  return [...new Set(text.split("\n").filter(Boolean))];
}

/** @throws Error if a connection has been refused since the previous check */
export function failOnRefusedConnections(): void {
  const refused = takeRefusedConnections();
  if (refused.length > 0)
    throw new Error(
      `The test tried to connect to ${refused.join(", ")}. Tests may connect only to loopback and the lab. See docs/dev/testing.md.`,
    );
}

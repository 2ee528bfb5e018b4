/**
 * @module Loads `refuse-connections.cjs` into the test process and into each Node.js process below it, and reads the
 * attempts that they record. Importing this module installs the guard.
 */
import childProcess from "node:child_process";
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire, syncBuiltinESMExports } from "node:module";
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

const option = `--require ${JSON.stringify(preload)}`;
const addOption = (options = ""): string =>
  options.includes(option) ? options : `${option} ${options}`.trim();
process.env.NODE_OPTIONS = addOption(process.env.NODE_OPTIONS);

// Most tests give a program its own environment, which would drop the option.
type Spawn = (this: unknown, options: { envPairs: string[] }) => unknown;
const prototype = childProcess.ChildProcess.prototype as unknown as { spawn: Spawn };
const { spawn } = prototype;
prototype.spawn = function (options) {
  const name = "NODE_OPTIONS=";
  const given = options.envPairs.find((pair) => pair.startsWith(name));
  const others = options.envPairs.filter((pair) => pair !== given);
  return spawn.call(this, { ...options, envPairs: [...others, name + addOption(given?.slice(name.length))] });
};
for (const name of ["spawnSync", "execFileSync", "execSync"] as const) {
  const original = childProcess[name] as (...args: unknown[]) => never;
  childProcess[name] = (...args: unknown[]) =>
    original(
      ...args.map((argument) => {
        const { env } = Object(argument) as { env?: NodeJS.ProcessEnv };
        return env
          ? { ...Object(argument), env: { ...env, NODE_OPTIONS: addOption(env.NODE_OPTIONS) } }
          : argument;
      }),
    );
}
syncBuiltinESMExports();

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

/**
 * @module Runs before each test file. Files share a process, so this resets the global state that the previous file may have left.
 */

import { realpathSync } from "node:fs";
import * as fc from "fast-check";
import { afterAll, afterEach, expect, vi } from "vitest";
import { CompactEntries } from "../../src/values/compact-entries.ts";
import { clearSecretRegistry } from "../../src/values/secrets/secret-registry.ts";
import { failOnRefusedConnections } from "./network-guard/network-guard.ts";
import { stopReusedProcesses } from "./reused-cli.ts";
import { testSeed } from "./seed.ts";

// Otherwise, secrets registered by one test file would be masked in the messages of the next.
clearSecretRegistry();
vi.useRealTimers();

// On macOS, the temporary directory is behind a symbolic link, but tests compare its paths with resolved paths.
if (process.env.TMPDIR) process.env.TMPDIR = realpathSync(process.env.TMPDIR);

const environment = { ...process.env };
const directory = process.cwd();
// Hooks run in reverse order, so this one follows those of the test file.
afterAll(() => {
  stopReusedProcesses();
  vi.unstubAllEnvs();
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  Object.assign(process.env, environment);
  process.chdir(directory);
  failOnRefusedConnections();
});
afterEach(failOnRefusedConnections);

fc.configureGlobal({ seed: testSeed });

// Compact entries are an optimisation, so they are equal to a map with the same entries.
expect.addEqualityTesters([
  function (a: unknown, b: unknown, testers) {
    if (!(a instanceof CompactEntries || b instanceof CompactEntries)) return undefined;
    const toMap = (value: unknown) => (value instanceof CompactEntries ? new Map(value) : value);
    return this.equals(toMap(a), toMap(b), testers);
  },
]);

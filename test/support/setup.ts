/**
 * @module Runs before each test file. Files share a process, so this resets the global state that the previous file may have left.
 */
import fc from "fast-check";
import { vi } from "vitest";
import { clearSecretRegistry } from "../../src/values/secrets/secret-registry.ts";

// A secret of one file would be masked in the messages of the next.
clearSecretRegistry();
vi.useRealTimers();
vi.unstubAllEnvs();

// In CI, property tests always try the same cases, so that a failure is caused by the change under test.
if (process.env.CI === "true") fc.configureGlobal({ seed: 20261130 });

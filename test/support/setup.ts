/**
 * @module What every test file of the unit and engines projects starts with: in CI properties are tried on the same
 * cases each time, so that a red run is about the change; elsewhere on new ones each time.
 */
import fc from "fast-check";
import { clearSecretRegistry } from "../../src/values/secrets/secret-registry.ts";

// Test files may share a process, and a secret of one file would be masked in the messages of the next.
clearSecretRegistry();

if (process.env.CI === "true") fc.configureGlobal({ seed: 20261130 });

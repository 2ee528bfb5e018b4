/** @module The test files that the gate runs for every commit. */
import { findTestFiles, tiers } from "./test-files.mjs";

export const fixedSet = findTestFiles([...tiers.unit]);

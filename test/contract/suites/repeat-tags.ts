/** @module Decides which contract tests are exhaustive when a case runs on a second host or over the plugin protocol. */
import type { ContractTestTags } from "../../../src/sdk/testing/fixture.ts";

/** For a case whose kind is tested nowhere else. `lifecycle.test.ts` covers the behaviour of the core. */
export const onlyCoreRepeated: ContractTestTags = { kind: [], core: ["exhaustive"] };

/** For a case whose tests all run elsewhere too. The full lifecycle still runs here. */
export const allRepeated: ContractTestTags = { kind: ["exhaustive"], core: ["exhaustive"] };

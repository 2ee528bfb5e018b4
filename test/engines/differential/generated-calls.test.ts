/**
 * @module Compares the encoding and decoding functions with OpenTofu's, using generated arguments. A difference would
 * rewrite files when a user switches engines. Set `CONN3X_TEST_SEED` to try other arguments.
 */

import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { encodingFunctions } from "../../../src/lang/eval/functions/encoding.ts";
import { yamlFunctions } from "../../../src/lang/eval/functions/yaml.ts";
import { failure, openConsole } from "../../differential/console.ts";
import { evaluateLikeConsole } from "../../differential/expression-results.ts";
import { generatedCalls, longGzipCall } from "../../differential/generated-calls/generated-calls.ts";
import { sample } from "../../support/sample.ts";
import { testSeed } from "../../support/seed.ts";
import { findEngines } from "../engine.ts";
import { programCache } from "../programs.ts";

const tofu = findEngines().find(({ name }) => name === "tofu");

/** The output of gzip depends on the version of Go, so the reference is a released program and not a build from source. */
const releasedTofu = {
  name: "tofu",
  program: join(programCache, "opentofu-1.11.5/bin/tofu"),
  version: "1.11.5",
} as const;

const decodeResult = (result: string): string =>
  result === failure ? result : Buffer.from(result.slice(1, -1), "base64").toString();

function compareCalls(samples: readonly string[]): void {
  const calls = [...new Set(samples)];
  // Base64 keeps the console's own quoting rules out of the comparison.
  const expressions = calls.map((call) => `base64encode(jsonencode(${call}))`);
  const expected = openConsole(calls[0]!.startsWith("base64gzip(") ? releasedTofu : tofu!)
    .evaluate(expressions, "", () => true)
    .map(decodeResult);
  const differences = calls
    .map((call, i) => ({ call, tofu: expected[i], ours: decodeResult(evaluateLikeConsole(expressions[i]!)) }))
    .filter((results) => results.tofu !== results.ours)
    .sort((a, b) => a.call.length - b.call.length);
  expect(differences.slice(0, 10), `${differences.length} calls differ`).toEqual([]);
  // A broken generator would produce only calls that fail in both engines.
  expect(expected.filter((result) => result !== failure).length).toBeGreaterThan(calls.length / 5);
}

it("has a generator for every encoding and decoding function", () => {
  const names = [...encodingFunctions, ...yamlFunctions].map(({ name }) => name);
  expect(Object.keys(generatedCalls)).toEqual(expect.arrayContaining(names));
});

describe.skipIf(tofu === undefined).each(Object.entries(generatedCalls))("%s", (_, generator) => {
  it("returns the same results as OpenTofu for 500 calls", async () => {
    compareCalls(await fc.sample(generator, { seed: testSeed, numRuns: 500 }));
  });
});

describe.skipIf(tofu === undefined)("base64gzip with long strings", () => {
  it("returns the same results as OpenTofu for 3 calls", () => {
    compareCalls(sample(longGzipCall, 3, testSeed));
  });
});

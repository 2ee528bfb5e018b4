import * as fc from "fast-check";
import { getStaticTOMLValue, parseTOML } from "toml-eslint-parser";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import {
  jsonValueKind,
  tomlValueKind,
  yamlValueKind,
} from "../../../src/resources/edits/structured/structured.ts";
import { createEditTester } from "../../../src/resources/framework/text/testing/edits.ts";
import type { Plain } from "../../../src/values/plain-data.ts";

const name = fc.constantFrom("a", "b", "c.d", "no", "x y", "é");
const scalar = fc.oneof(
  fc.integer(),
  fc.boolean(),
  fc.string(),
  fc.constantFrom("on", "1e3", "~", "a\nb\n", "- a", "---", "1:30", 0.25),
);
const objectArbitrary = (value: fc.Arbitrary<Plain>) =>
  fc.dictionary(name, value, { maxKeys: 3, noNullPrototype: true });
const nestArbitrary = (inner: fc.Arbitrary<Plain>) =>
  fc.oneof(scalar, fc.array(inner, { maxLength: 2 }), objectArbitrary(inner));
const value = nestArbitrary(nestArbitrary(scalar));

describe.each([
  ["JSON", jsonValueKind, JSON.parse, JSON.stringify({ t: { a: [1] } }, null, 2)],
  [
    "YAML",
    yamlValueKind,
    (text: string) => parse(text, { version: "1.1" }),
    stringify({ t: { a: [1], b: "x\ny\n" } }),
  ],
  [
    "TOML",
    tomlValueKind,
    (text: string) => getStaticTOMLValue(parseTOML(text, { tomlVersion: "1.0" })),
    "[t]\nb.a = 1\n[t.a]\nb = 1\n",
  ],
] as const)("%s", (_, kind, read, start) => {
  const { edit } = createEditTester(kind);
  const settings = (key: readonly string[], wanted: Plain | undefined) =>
    wanted === undefined ? { key, state: "absent" } : { key, value: wanted };

  test("produces output that a strict parser for the older format version reads correctly after any sequence of edits", async () => {
    const edits = fc.array(fc.tuple(name, fc.option(value, { nil: undefined })), { maxLength: 8 });
    const property = fc.property(edits, (sequence) => {
      let text: string = start;
      const { t: expected } = read(start);
      for (const [key, wanted] of sequence) {
        const result = edit(text, settings(["t", key], wanted));
        if (result !== "unchanged") text = result;
        expected[key] = wanted;
        expect(read(text), text).toEqual({ t: expected });
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
  });
});

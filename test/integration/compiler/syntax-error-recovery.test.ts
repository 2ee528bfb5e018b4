/**
 * Tests that a syntax error causes no follow-up errors. Independent errors are still reported (see `syntax-error-ranges.ts`), but the
 * fixtures used here have none.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { hasErrors } from "../../../src/diagnostics/diagnostic.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { parseFile } from "../../../src/lang/hcl/parse/parse.ts";
import { kinds } from "../../../src/resources/index.ts";

const fixtures = join(import.meta.dirname, "../../fixtures/circuits");
const provider = createProvider({ sessions: createSessionPool() });

/** Returns the diagnostics other than syntax errors as `LINE SUMMARY`, or undefined if the syntax is valid. */
function findFollowUpErrors(text: string): readonly string[] | undefined {
  const file = new SourceFile("main.circuit.hcl", text);
  if (!hasErrors(parseFile(file).diagnostics)) return undefined;
  return findNonSyntaxErrors(file);
}

function findNonSyntaxErrors(file: SourceFile): readonly string[] {
  const configuration = compileFiles([file], { directory: ".", kinds });
  const syntax = new Set(
    parseFile(file).diagnostics.map(({ summary, range }) => `${range!.start} ${summary}`),
  );
  const all = configuration.incomplete
    ? configuration.diagnostics
    : [...configuration.diagnostics, ...validateConfiguration({ configuration, provider, variables: [] })];
  return all
    .filter(({ summary, range }) => range === undefined || !syntax.has(`${range.start} ${summary}`))
    .map(({ summary, range }) => `${range && file.lineOf(range.start)} ${summary}`);
}

const validSources = readdirSync(fixtures)
  .map((name) => readFileSync(join(fixtures, name, "main.circuit.hcl"), "utf8"))
  .filter((text) => findNonSyntaxErrors(new SourceFile("main.circuit.hcl", text)).length === 0);

/** Matches the words, strings and punctuation that a user might omit or follow with a stray token. */
const piece = /[\p{L}\d_]+|"[^"\n]*"|[^\s\p{L}\d_]/gu;
const junk = [
  "=",
  ",",
  "'x'",
  "foo bar",
  "]",
  "}",
  "{",
  "(",
  '"',
  "?",
  "${",
  "@",
  "<<X",
  ".",
  "a = ",
  "/*",
  "\\",
];

const damage = fc
  .record({
    text: fc.constantFrom(...validSources),
    where: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }),
    put: fc.option(fc.constantFrom(...junk)),
  })
  .map(({ text, where, put }) => {
    const pieces = [...text.matchAll(piece)];
    const { 0: found, index } = pieces[Math.floor(where * pieces.length)]!;
    const after = text.slice(index + found.length);
    return put === null ? text.slice(0, index) + after : `${text.slice(0, index)}${found} ${put}${after}`;
  });

describe("a syntax error", () => {
  it("causes no follow-up errors", async () => {
    expect(validSources.length).toBeGreaterThan(40);
    await fc.assert(
      fc.property(damage, (text) => {
        expect(findFollowUpErrors(text) ?? []).toEqual([]);
      }),
      { numRuns: 300 },
    );
  });
});

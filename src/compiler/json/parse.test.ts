import { parse } from "@humanwhocodes/momoa";
import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseJson } from "./parse.ts";

// If momoa starts to locate these errors, reconsider the reason in docs/dependencies.md.
test.each([
  ['{\n"a": 1,\n"b":', 0],
  ['{\n"a": [1,\n', 9],
])("reports the missing value of the unfinished file %j at its end, unlike momoa", (text, offset) => {
  expect(parseJson(new SourceFile("main.tf.json", text))).toMatchObject({
    problem: { detail: "A value is required here.", range: { start: text.length } },
  });
  expect(() => parse(text)).toThrow(expect.objectContaining({ offset }));
});

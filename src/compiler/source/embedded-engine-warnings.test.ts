import { expect, test } from "vitest";
import { compileText } from "../testing/marked-source.ts";
import { findEmbeddedOnlyFeatures } from "./embedded-engine-warnings.ts";

test("warns about instance keys in removed blocks", () => {
  const removed = (from: string) => `removed {\n  from = ${from}\n}\n`;
  const froms = [
    "conn3x_file.a",
    "module.a",
    'conn3x_file.b["x"]',
    "module.b[0]",
    'module.c["x"].conn3x_file.c',
  ];
  const configuration = compileText(froms.map(removed).join(""));
  expect(
    findEmbeddedOnlyFeatures(configuration).map(({ summary, range }) => [
      summary,
      range?.file.lineOf(range.start),
    ]),
  ).toEqual([7, 10, 13].map((line) => ["OpenTofu does not support instance keys in removed blocks", line]));
});

import { expect, test } from "vitest";
import { compileText, inCircuit, validStep } from "../testing/marked-source.ts";
import {
  findEmbeddedOnlyFeatures,
  findSettingsIgnoredByExternalEngines,
} from "./embedded-engine-warnings.ts";

test("warns about each circuit and step with settings that plain OpenTofu ignores", () => {
  const configuration = compileText(
    inCircuit(`  order = "host"
  rollout {
    batch = 1
  }
  ${validStep("a", "    ignore_errors = true\n    retries {\n      attempts = 2\n    }")}`),
  );
  expect(configuration.diagnostics).toEqual([]);
  const ofStep = expect.stringContaining("conn3x_file.web__a sets retries and ignore_errors,");
  expect(findEmbeddedOnlyFeatures(configuration).map(({ detail }) => detail)).toEqual([
    expect.stringContaining('Circuit "web" sets rollout and order,'),
    ofStep,
  ]);
  // Conn3x also performs rollouts when it drives an external engine, so rollout is not listed here.
  expect(findSettingsIgnoredByExternalEngines(configuration).map(({ detail }) => detail)).toEqual([
    expect.stringContaining('Circuit "web" sets order,'),
    ofStep,
  ]);
});

test("does not warn about a setting that matches OpenTofu's own behaviour", () => {
  const configuration = compileText(inCircuit(`  on_failure = "stop"\n  ${validStep("a")}`));
  expect(configuration.diagnostics).toEqual([]);
  expect(findEmbeddedOnlyFeatures(configuration)).toEqual([]);
});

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

/** @module Checks the parts of the VS Code extension's manifest that protect the user. */
import { expect, test } from "vitest";
import manifest from "../../editors/vscode/package.json" with { type: "json" };

const { languages, configuration } = manifest.contributes;

test("a workspace cannot choose the program that the extension starts", () => {
  expect(configuration.properties["conn3x.path"].scope).toBe("machine");
});

test("the extension claims only circuit and test files", () => {
  expect(languages.flatMap(({ extensions }) => extensions)).toEqual([".circuit.hcl", ".circuittest.hcl"]);
});

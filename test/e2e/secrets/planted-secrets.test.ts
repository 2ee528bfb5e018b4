/** Searches for the secrets of files, accounts and scripts after runs of the embedded engine. */
import { expect, test } from "vitest";
import { kinds } from "../../../src/resources/index.ts";
import { writeOnlySettings } from "../../../src/values/schema/attribute-flags.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { plantedGroups } from "./planted-cases.ts";
import { definePlantedTests } from "./planted-suite.ts";

test("has a case for every write-only setting", () => {
  const declared = [...kinds.values()].flatMap(({ type, schema }) =>
    writeOnlySettings(schema).map(({ name }) => `${type}.${name}`),
  );
  const planted = Object.values(plantedGroups)
    .flatMap(({ cases }) => cases)
    .flatMap(({ kind, secrets }) => Object.keys(secrets).map((name) => `conn3x_${kind}.${name}`));
  expect(new Set(planted), "Add the setting to planted-cases.ts.").toEqual(new Set(declared));
});

describeLab("secrets in write-only settings", () => definePlantedTests([plantedGroups.basics, "embedded"]));

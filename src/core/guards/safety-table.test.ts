import { expect, expectTypeOf, onTestFinished, test } from "vitest";
import type { StepKind } from "../../resources/framework/kind.ts";
import { addKind, type BuiltInKindName, kinds, removeKind } from "../../resources/index.ts";
import * as safeguards from "./kind-safeguards.ts";
import { findSafety } from "./safety-table.ts";

test.each([
  ["module", {}],
  ["program", { program: "/usr/bin/acme" }],
])("treats a kind from a plug-in %s cautiously", (_, origin) => {
  const type = "conn3x_acme";
  const kind = { ...(kinds.get("conn3x_link") as StepKind), name: "acme", type, ...origin };
  addKind(kind);
  onTestFinished(() => removeKind(type));

  expect(safeguards.mayRunMigration(type)).toBe(true);
  expect(safeguards.interpretsSettings(type)).toBe(true);
  expect(safeguards.hasOwnPrediction(kind, {})).toBe(false);
  expect(safeguards.changesOnlyFiles(kind)).toBe(false);
  expect(safeguards.hasOwnRollback(kind)).toBe(false);
  expect(safeguards.leavesHostUnchanged(type)).toBe(false);
  expect(safeguards.provesConfiguration(type, () => null)).toBe(false);
});

test("treats a plug-in's handler like a command handler", () => {
  const type = "conn3x_acme_action";
  addKind({ ...kinds.get("conn3x_command_action")!, name: "acme_action", type });
  onTestFinished(() => removeKind(type));
  expect(safeguards.mayRunMigration(type)).toBe(true);
});

test("does not treat a type that is no kind as a plug-in", () => {
  expect(safeguards.mayRunMigration("terraform_data")).toBe(false);
  expect(safeguards.mayRunMigration("conn3x_inventory")).toBe(false);
});

test("classifies exactly the live reads as reads", () => {
  for (const [type, kind] of kinds)
    expect(findSafety(type)?.effect === "reads", type).toBe("liveRead" in kind);
});

// The table requires a row for each name, which a widened type would not. `npm run check` runs these assertions.
expectTypeOf<string>().not.toExtend<BuiltInKindName>();
expectTypeOf<"service_action">().toExtend<BuiltInKindName>();

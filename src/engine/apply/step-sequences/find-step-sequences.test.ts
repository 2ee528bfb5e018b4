import { expect, test } from "vitest";
import { fromPlain } from "../../../values/plain-data.ts";
import { boolType } from "../../../values/type.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import { getStepFamily } from "./find-step-sequences.ts";

/** Returns the family of a step that has one instance for each flag. */
function getFamily(address: string, ...areExclusive: boolean[]): string | undefined {
  const step = {
    resource: { address, origin: { role: "step" } },
    lifecycle: { preconditions: [], postconditions: [] },
  } as unknown as LoadedResource;
  const instances = areExclusive.map((flag) => {
    const planned = fromPlain(flag, boolType);
    return { type: {}, decision: {}, config: planned, planned } as unknown as PlannedInstance;
  });
  return getStepFamily((_, { data }) => ({ name: "units", isExclusive: data === true }), step, instances);
}

test("gives a step with an exclusive instance a family of its own", () => {
  expect(getFamily("a", false, true)).toBeDefined();
  expect(getFamily("a", false, true)).not.toBe(getFamily("b", false, true));
  expect(getFamily("a", false, true)).not.toBe(getFamily("b", false));
});

test("lets other steps share their family", () => {
  expect([getFamily("a", false), getFamily("b", false)]).toEqual(["units", "units"]);
});

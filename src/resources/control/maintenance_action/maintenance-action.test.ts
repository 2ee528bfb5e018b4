import { expect, test } from "vitest";
import { testObject } from "../../framework/testing/test-object.ts";
import { maintenanceActionKind as kind } from "./maintenance-action.ts";

test("performs no operation on the host", () => {
  expect(kind.run(testObject(kind, { actions: ["balancer/ready"] }))).toEqual([]);
});

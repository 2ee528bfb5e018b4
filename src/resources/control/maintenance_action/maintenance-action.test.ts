import { expect, test } from "vitest";
import { toObjectRequest } from "../../framework/hook-requests.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { maintenanceActionKind as kind } from "./maintenance-action.ts";

test("performs no operation on the host", () => {
  expect(
    kind.run({
      ...toObjectRequest(kind, testObject(kind, { actions: ["balancer/ready"] })),
      started: undefined,
    }),
  ).toEqual([]);
});

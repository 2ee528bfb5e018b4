import { expect, test } from "vitest";
import { toReadRequest } from "../../framework/hook-requests.ts";
import { factsData } from "./facts.ts";

test("omits the step-only setting known_in_plan from the facts", () => {
  const facts = { hostname: "web1", cpus: 2, known_in_plan: null };
  expect(factsData.result({ ...toReadRequest(factsData, {}, facts), responses: [] })).toEqual({
    hostname: "web1",
    cpus: 2,
  });
  expect(factsData.schema.attributes).not.toHaveProperty("known_in_plan");
});

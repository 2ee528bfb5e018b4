import { expect, test } from "vitest";
import type { PlanRequest, PlanResponse, Provider } from "../../src/core/index.ts";
import { factsKind } from "../../src/resources/data/facts/facts.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { fromPlain, type PlainObject } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { isUnknown } from "../../src/values/value.ts";
import { withDeferredFacts } from "./deferred-facts.ts";

test.each<[string, boolean, string, PlainObject | null, PlainObject]>([
  ["a new resource", false, "create", null, {}],
  ["a resource whose when turns true", false, "update", { skipped: true }, { when: true }],
  ["a resource with known_in_plan", true, "update", { skipped: true }, { known_in_plan: true }],
  ["a stored resource", true, "update", { hostname: "web1" }, {}],
])("the plan of %s has a known hostname: %s", async (_, isKnown, action, prior, settings) => {
  const [type, objectType] = ["conn3x_facts", schemaType(factsKind.schema)];
  const planned = fromPlain({ ...settings, hostname: "web1", ansible: { interfaces: ["lo"] } }, objectType);
  const provider = withDeferredFacts({
    schema: { resources: new Map([[type, factsKind.schema]]) },
    planResource: async () => ({ planned, decision: { action } }) as PlanResponse,
  } as unknown as Provider);
  const response = await provider.planResource({ type, prior: fromPlain(prior, objectType) } as PlanRequest);
  expect(isUnknown(getFields(response.planned)!.get("hostname")!)).toBe(!isKnown);
  expect(getFields(response.planned)!.get("ansible")!.type.kind).toBe(isKnown ? "object" : "dynamic");
});

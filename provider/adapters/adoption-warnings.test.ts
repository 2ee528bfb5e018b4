import { expect, test } from "vitest";
import { type ApplyRequest, type Provider, providerSchema } from "../../src/core/index.ts";
import { declareInstance } from "../../src/core/testing/declared-instance.ts";
import { nullValue } from "../../src/values/value.ts";
import { withAdoptionWarnings } from "./adoption-warnings.ts";

test("warns about an existing service in the plan, but not after the apply has created its unit", async () => {
  const { type, after, decision } = declareInstance("service", "app", { name: "app", running: true });
  const provider = withAdoptionWarnings({
    schema: providerSchema,
    planResource: async () => ({
      planned: after,
      decision: { ...decision, found: "different" },
      diagnostics: [],
    }),
    applyResource: async () => ({}),
  } as unknown as Provider);
  const request = { type, config: after, prior: nullValue(after.type), priorPrivate: new Uint8Array() };
  expect((await provider.planResource(request)).diagnostics).toMatchObject([
    { code: "object-will-be-adopted" },
  ]);
  await provider.applyResource({ type: "conn3x_systemd_unit" } as ApplyRequest);
  expect((await provider.planResource(request)).diagnostics).toEqual([]);
});

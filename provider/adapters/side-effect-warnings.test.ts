import { expect, test } from "vitest";
import type { PlanRequest, PlanResponse, Provider } from "../../src/core/index.ts";
import { objectValue } from "../../src/values/value.ts";
import { withSideEffectWarnings } from "./side-effect-warnings.ts";

const planDiagnostics = async (besides: readonly string[] | undefined) => {
  const decision = { action: "update", ...(besides && { besides }) };
  const planResource = async () =>
    ({ diagnostics: [], decision, planned: objectValue({}) }) as unknown as PlanResponse;
  const provider = withSideEffectWarnings({ planResource } as unknown as Provider);
  return (await provider.planResource({} as PlanRequest)).diagnostics;
};

test("warns about side effects only if there are any, and lists at most 40", async () => {
  expect(await planDiagnostics(undefined)).toEqual([]);
  expect(await planDiagnostics(["removes exim4 4.96"])).toMatchObject([
    {
      severity: "warning",
      detail: "In addition to the planned changes, applying this resource:\n  removes exim4 4.96",
    },
  ]);
  const many = Array.from({ length: 42 }, (_, i) => `installs p${i} 1`);
  expect((await planDiagnostics(many))[0]!.detail).toMatch(/installs p39 1\n {2}\(and 2 more\)$/);
});

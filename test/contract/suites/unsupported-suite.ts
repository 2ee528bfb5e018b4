/** @module Tests that a kind which cannot work on a host reports the reason in the plan. */
import { expect, onTestFinished, test } from "vitest";
import { createProvider } from "../../../src/core/index.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import type { ContractHost } from "../../../src/sdk/testing/fixture.ts";
import type { LifecycleCase } from "../../../src/sdk/testing/lifecycle-case.ts";
import { fromPlain } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import type { UnsupportedKind } from "../host-matrix.ts";

/** Defines a test for each unsupported kind, which plans the kind's first case. */
export function unsupportedSuite(
  stage: () => ContractHost,
  unsupported: readonly UnsupportedKind[],
  cases: readonly LifecycleCase[],
): void {
  for (const { type, error } of unsupported) {
    test(`${type} reports why it cannot work on this host in the plan`, async () => {
      const { prepare, settings } = cases.find((row) => row.type === type)!;
      const { ssh, shell, makeRoot } = stage();
      const provider = createProvider({ sessions: createSessionPool() });
      onTestFinished(() => provider.close());
      const root = await makeRoot();
      expect(await shell(prepare?.(root) ?? "true")).toBe(0);
      const objectType = schemaType(provider.schema.resources.get(type)!);
      const { diagnostics } = await provider.planResource({
        type,
        config: fromPlain({ ...settings(root), ssh }, objectType),
        prior: fromPlain(null, objectType),
        priorPrivate: new Uint8Array(),
      });
      expect(diagnostics).toMatchObject([{ severity: "error", detail: expect.stringContaining(error) }]);
    });
  }
}

/**
 * @module Tests that no kind creates an object that the plan was to adopt.
 */
import { expect, onTestFinished, test } from "vitest";
import { createProvider } from "../../../src/core/index.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";
import { createDriver, normalizeSettings } from "../../../src/sdk/testing/engine-simulator.ts";
import type { ContractHost } from "../../../src/sdk/testing/fixture.ts";
import type { LifecycleCase } from "../../../src/sdk/testing/lifecycle-case.ts";
import { fromPlain } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { isNull, nullValue } from "../../../src/values/value.ts";

/** Starts the provider of one run, and closes it when the test ends. */
function startProvider(): ReturnType<typeof createProvider> {
  const provider = createProvider({ sessions: createSessionPool() });
  onTestFinished(() => provider.close());
  return provider;
}

export function adoptionSuite(stage: () => ContractHost, cases: readonly LifecycleCase[]): void {
  const rows = cases.filter(
    ({ type, vanish }) => vanish && "on_remove" in kinds.get(type)!.schema.attributes,
  );

  test.each(rows.map((row) => [`${row.type} ${row.title ?? ""}`.trim(), row] as const))(
    "%s fails instead of creating a missing object that the plan adopts",
    async (_, { type, prepare, settings, vanish, proof }) => {
      const { ssh, shell, makeRoot } = stage();
      const root = await makeRoot();
      expect(await shell(prepare?.(root) ?? "true")).toBe(0);
      const wanted = { ...settings(root), ssh };
      // The object must come from an earlier run. A step may create an entry again if its own run has edited the file.
      await createDriver(startProvider(), type).apply(undefined, wanted);
      const provider = startProvider();
      const plan = await createDriver(provider, type).plan(undefined, wanted);
      expect(await shell(vanish!(root))).toBe(0);
      // Some proofs outlast the object: systemd lists a timer until it reloads its units.
      const isProven = async () => (await shell(proof?.(root) ?? "false")) === 0;
      const wasProven = await isProven();

      const { schema } = kinds.get(type)!;
      const { state, diagnostics } = await provider.applyResource({
        type,
        prior: nullValue(schemaType(schema)),
        config: fromPlain(normalizeSettings(schema, wanted), schemaType(schema)),
        planned: plan.planned,
        plannedPrivate: plan.private,
        decision: plan.decision,
      });
      expect(diagnostics).toMatchObject([{ severity: "error", summary: "Missing object to adopt" }]);
      expect(isNull(state)).toBe(true);
      expect(await isProven()).toBe(wasProven);
    },
  );
}

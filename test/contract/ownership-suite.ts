/**
 * @module Tests externally managed settings. The external value must survive an edit of other settings and an adoption, and the next
 * plan must be empty.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import type { Provider } from "../../src/core/provider.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { kinds } from "../../src/resources/index.ts";
import { createDriver, type StoredInstance } from "../../src/sdk/testing/engine-simulator.ts";
import type { ContractHost } from "../../src/sdk/testing/fixture.ts";
import { fromPlain, type PlainObject } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import type { OwnershipCase } from "./kind-contract.ts";
import { type CaseFixture, createCaseFixture } from "./suites/case-fixture.ts";
import { defineHoldTests } from "./suites/check-hold.ts";

/**
 * Defines the ownership tests for the given cases.
 * @param stage returns the host, and is only called inside tests
 * @param checksCore whether to also test the `warn` mode and the adoption of each object, which the core implements for
 * all kinds
 */
export function ownershipSuite(
  stage: () => ContractHost,
  cases: readonly OwnershipCase[],
  checksCore = false,
): void {
  let provider: Provider;
  const sessions = createSessionPool();
  beforeAll(() => {
    provider = createProvider({ sessions });
  });
  afterAll(() => provider.close());

  describe.each(cases.map((row) => [`${row.type}: ${row.setting}`, row] as const))("%s", (_, row) => {
    const { type, setting } = row;
    test("ignore", () => check("ignore", { ignore: [setting] }));
    if (checksCore) test("warn", () => check("warn", { mode: "warn" }));
    const standard = kinds.get(type)!.schema.attributes[setting]!.default;
    if (standard !== undefined && standard === row.settings("/root")[setting]) {
      defineHoldTests(withDefault, "a change of the default", row.byHand);
      test("ignore the default", () => check("ignore", { ignore: [setting] }, { [setting]: null }));
    }

    async function withDefault(): Promise<CaseFixture> {
      const root = await stage().makeRoot();
      expect(await stage().shell(row.prepare?.(root) ?? "true")).toBe(0);
      const settings = () => ({ ...row.settings(root), [setting]: null });
      return createCaseFixture(stage(), sessions, { type, settings }, root);
    }

    async function check(
      mode: "ignore" | "warn",
      drift: PlainObject,
      unset: PlainObject = {},
    ): Promise<void> {
      const root = await stage().makeRoot();
      const driver = createDriver(provider, type);
      const shell = async (script: string) => expect(await stage().shell(script), script).toBe(0);
      const managed = { ...row.settings(root), ...unset, ssh: stage().ssh };
      const settings = { ...managed, drift };
      const edited = { ...settings, ...row.beside };
      const warnings = async (stored: StoredInstance, config: PlainObject) => {
        const response = await provider.planResource({
          type,
          prior: stored.state,
          priorPrivate: stored.private,
          config: fromPlain(config, schemaType(provider.schema.resources.get(type)!)),
        });
        return response.diagnostics.length;
      };
      await shell(row.prepare?.(root) ?? "true");
      const hasObject = "on_remove" in provider.schema.resources.get(type)!.attributes;
      // An object that already exists, such as a service, would keep its value if the setting were ignored from the start.
      const differs =
        mode === "ignore" && (await driver.plan(undefined, managed)).decision.found === "different";
      const made = await driver.apply(differs ? await driver.apply(undefined, managed) : undefined, settings);
      expect(made.diagnostics).toEqual([]);

      await shell(row.byHand(root));
      const drifted = await driver.read(made);
      expect((await driver.plan(drifted, settings)).decision.action).toBe("none");
      expect((await warnings(drifted, settings)) > 0).toBe(mode === "warn");

      const changed = await driver.apply(drifted, edited);
      expect(changed.diagnostics).toEqual([]);
      expect(changed.decision).toMatchObject({ action: "update", reasons: [{ kind: "config" }] });
      await shell(row.theirs(root));
      await shell(row.done?.(root) ?? "true");

      const after = await driver.read(changed);
      expect((await driver.plan(after, edited)).decision.action).toBe("none");
      expect((await warnings(after, edited)) > 0).toBe(mode === "warn");

      // A new instance adopts the object, unless it must be absent or the external change has deleted it.
      const canAdopt = checksCore && mode === "ignore" && hasObject && row.settings(root).state !== "absent";
      if (canAdopt && (await driver.plan(undefined, edited)).decision.found !== undefined) {
        const adopted = await driver.apply(undefined, edited);
        expect(adopted.diagnostics).toEqual([]);
        await shell(row.theirs(root));
        expect((await driver.plan(await driver.read(adopted), edited)).decision.action).toBe("none");
      }
      await driver.apply(after, undefined);
      if (mode === "warn" || !setting.startsWith("content")) return;

      // The removal has kept the modified content (D2).
      await shell(row.theirs(root));
      await driver.apply(await driver.apply(undefined, { ...edited, on_remove: "delete" }), undefined);
      expect(await stage().shell(row.theirs(root))).not.toBe(0);
    }
  });
}

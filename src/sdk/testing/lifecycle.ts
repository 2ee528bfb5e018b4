/** @module Tests the lifecycle of a resource type on a host: create, no-op plan, drift, repair, update and delete. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createProvider } from "../../core/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { formatPath } from "../../values/path.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { isNull } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { type ProviderUnderTest, type StoredInstance, toContractProvider } from "./engine-simulator.ts";
import { type ContractHost, type ContractTestFixture, createFixture, getAttribute } from "./fixture.ts";
import type { LifecycleCase } from "./lifecycle-case.ts";
import {
  defineConfigurationTests,
  defineFailureTests,
  defineReplacementTests,
  defineUnknownValueTests,
} from "./protocol-tests.ts";

function openInProcess(): ProviderUnderTest {
  const provider = createProvider({ sessions: createSessionPool(), engine: "standalone" });
  const settings = fromPlain({}, schemaType(provider.schema.provider));
  return { ...toContractProvider(provider), startRun: () => void provider.configure(settings) };
}

/** The optional parameters of {@link defineContractTests}. */
export interface ContractTestOptions {
  /** Creates the provider, which defaults to an in-process provider. */
  readonly open?: () => ProviderUnderTest | Promise<ProviderUnderTest>;
  /** Defines additional tests for a case, which run after the others. */
  readonly defineExtraTests?: (fixture: ContractTestFixture) => void;
  /** Returns whether another suite runs all tests of a case, so that only its life cycle is repeated here. */
  readonly isRepeated?: (row: LifecycleCase) => boolean;
  /** Whether to test unreachable hosts and the record of drift, which the core handles for all kinds. Default: true. */
  readonly checksCore?: boolean;
}

/**
 * Defines the contract tests for each test case.
 *
 * @param getHost returns the test host, and is called only inside tests and hooks
 * @param cases the test cases to run
 */
export function defineContractTests(
  getHost: () => ContractHost,
  cases: readonly LifecycleCase[],
  { open = openInProcess, defineExtraTests, isRepeated, checksCore = true }: ContractTestOptions = {},
): void {
  let provider: ProviderUnderTest;
  beforeAll(async () => {
    provider = await open();
  });
  afterAll(() => provider.close());

  describe.each(cases.map((row) => [[row.type, row.title].join(" ").trim(), row] as const))(
    "%s",
    (_, row) => {
      // A read is deferred if a change that was planned earlier in the same run can affect it.
      beforeAll(() => provider.startRun?.());
      const fixture = createFixture(row, getHost, () => provider);
      defineFullLifecycleTest(fixture);
      if (!isRepeated?.(row)) {
        if (checksCore) defineDriftRecordTest(fixture);
        defineExternalChangeTests(fixture);
        defineUnknownValueTests(fixture);
        defineConfigurationTests(fixture);
        defineReplacementTests(fixture);
        if (checksCore) defineFailureTests(fixture);
      }
      defineExtraTests?.(fixture);
    },
  );
}

function defineFullLifecycleTest(fixture: ContractTestFixture): void {
  const { row, stage, provider, root, settings, edited, isProven, provable, driver, created, expectReason } =
    fixture;

  test("creates the object, reverts drift, updates it and deletes it idempotently", async () => {
    const initial = await created();
    expect(initial.diagnostics).toEqual([]);
    expect(await isProven()).toBe(provable);
    const revision = getAttribute(initial.state, "revision");
    expect(revision).toEqual(row.hasNoRevision ? null : expect.stringMatching(/^[0-9a-f]{16}$/));

    const refreshed = await driver().read(initial);
    expect(valuesEqual(refreshed.state, initial.state)).toBe(true);
    expect((await driver().apply(refreshed, settings())).decision).toMatchObject({
      action: "none",
      drift: [],
    });

    const repaired = row.drift === undefined ? refreshed : await driftAndRepair(row.drift, refreshed);
    const changed = row.edited === undefined ? repaired : await edit(repaired);
    expect(await isProven()).toBe(provable && row.edited === undefined);

    const removed = await driver().apply(changed, undefined);
    expect(removed.diagnostics).toEqual([]);
    expect(isNull((await driver().read(changed)).state)).toBe(row.staysWhenRemoved !== true);
    expect(await isProven()).toBe(false);
  });

  async function edit(stored: StoredInstance): Promise<StoredInstance> {
    const changed = await driver().apply(stored, edited());
    expect(changed.diagnostics).toEqual([]);
    expect(changed.decision).toMatchObject({ action: "update", drift: [] });
    expectReason(changed.decision, row.editedBecause ?? "config");
    return changed;
  }

  async function driftAndRepair(
    drift: NonNullable<LifecycleCase["drift"]>,
    stored: StoredInstance,
  ): Promise<StoredInstance> {
    expect(await stage().shell(drift.script(root()))).toBe(0);
    const drifted = await driver().read(stored);
    const repaired = await driver().apply(drifted, settings());
    expect(repaired.diagnostics).toEqual([]);
    expect(repaired.decision.action).toBe("update");
    expectReason(repaired.decision, "drift");
    if (provider().givesReasons)
      expect(repaired.decision.drift.map(({ path }) => formatPath(path))).toEqual(drift.paths);
    expect(await isProven()).toBe(provable);
    expect(getAttribute(repaired.state, "revision")).not.toBe(getAttribute(stored.state, "revision"));
    expect((await driver().apply(await driver().read(repaired), settings())).decision.action).toBe("none");
    return repaired;
  }
}

function defineDriftRecordTest(fixture: ContractTestFixture): void {
  const { row, stage, root, settings, driver, created, expectReason } = fixture;

  const { drift } = row;
  test.skipIf(drift === undefined)("clears the recorded drift after reverting it", async () => {
    const initial = await created();
    await stage().shell(drift!.script(root()));
    const drifted = await driver().read(initial);
    await driver().apply(initial, settings());
    // The apply above started from a state with no recorded drift, but still repaired the object because an apply
    // re-reads the host first. Now cause the drift again and repair it from the refreshed state.
    await stage().shell(drift!.script(root()));
    const again = await driver().read(drifted);
    expectReason((await driver().plan(again, settings())).decision, "drift");
    await driver().apply(again, settings());
    const back = await driver().read(again);
    expect((await driver().plan(back, settings())).decision.action).toBe("none");
    expect(back.private).toEqual(initial.private);
  });
}

function defineExternalChangeTests(fixture: ContractTestFixture): void {
  const { row, stage, root, settings, isProven, provable, isRevoked, driver, created } = fixture;

  const { vanish } = row;
  test.skipIf(vanish === undefined)("recreates an object that was deleted from the host", async () => {
    const initial = await created();
    expect(await stage().shell(vanish!(root()))).toBe(0);
    expect(isNull((await driver().read(initial)).state)).toBe(true);
    await created();
    expect(await isProven()).toBe(provable);
  });

  test.skipIf(row.staysWhenRemoved)(
    "keeps an adopted object when its step is removed, unless it grants access or on_remove is delete",
    async () => {
      const initial = await created();
      const adopted = await created();
      expect((await driver().apply(adopted, undefined)).diagnostics).toEqual([]);
      expect(await isProven()).toBe(provable && !isRevoked(adopted));
      if (isRevoked(adopted)) await created();
      const deletable = await driver().apply(adopted, { ...settings(), on_remove: "delete" });
      expect(getAttribute(deletable.state, "revision")).toBe(getAttribute(adopted.state, "revision"));
      await driver().apply(deletable, undefined);
      expect(isNull((await driver().read(initial)).state)).toBe(true);
    },
  );
}

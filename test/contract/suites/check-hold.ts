/** @module The law of holds (rule D1): under `drift { mode = "warn" }`, a difference on the host causes no operation. */
import { expect, test } from "vitest";
import type { StoredInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import { getAttribute } from "../../../src/sdk/testing/fixture.ts";
import { isNull } from "../../../src/values/value.ts";
import { type CaseFixture, expectSuccess } from "./case-fixture.ts";

/**
 * Defines the tests for one manual change, which is made before and after the hold is added.
 * @param script returns the script that makes the change
 * @param isBrief whether to omit the second order, most of which the first one covers
 */
export function defineHoldTests(
  subject: () => CaseFixture | Promise<CaseFixture>,
  change: string,
  script: (root: string) => string,
  isBrief = false,
): void {
  for (const order of isBrief ? ["before"] : ["before", "after"])
    test(`a hold keeps ${change} made ${order} it was added`, async () =>
      checkHold(await subject(), script, order === "after"));
}

async function checkHold(
  { stage, row, root, run, settings, expectSettled, expectProven }: CaseFixture,
  script: (root: string) => string,
  isHeldFirst: boolean,
): Promise<void> {
  const held = { ...settings, drift: { mode: "warn" } };
  // A step that only removes things cannot bring back the prepared content that an earlier test's edit has removed.
  if (row.staysWhenRemoved && !row.vanish && row.prepare) await stage.shell(row.prepare(root));
  // An object that an earlier test has left would be adopted.
  if (row.vanish && (await run().driver.plan(undefined, settings)).decision.found)
    await stage.shell(row.vanish(root));
  const made = await expectSuccess(run().driver.apply(undefined, isHeldFirst ? held : settings));
  expect(await stage.shell(script(root))).toBe(0);

  const { provider, driver, writes } = run();
  const request = ({ state, private: data }: StoredInstance) => ({
    type: row.type,
    current: state,
    private: data,
  });
  // Only the embedded engine tells a refresh about a hold that has not been applied yet.
  const read = await provider.readResource({ ...request(made), ...(!isHeldFirst && { driftMode: "warn" }) });
  const expectNamed = async (stored: StoredInstance) => {
    const { decision, diagnostics } = await driver.plan(stored, held);
    expect(diagnostics.map(({ code }) => code)).toContainEqual(
      expect.stringMatching(/-on-host$|^package-upgrades-available$/),
    );
    expect([decision.besides, decision.fileDiffs]).toEqual([undefined, undefined]);
    return decision.action;
  };
  await expectNamed(read);
  const applied = await expectSuccess(driver.apply(read, held));
  expect(writes(), "the apply leaves the host as it is").toBe(0);
  expect(getAttribute(applied.state, "revision")).toBe(getAttribute(made.state, "revision"));
  const again = await driver.read(applied);
  expect(await expectNamed(again), "the next plan has no changes").toBe("none");

  const repaired = await expectSuccess(run().driver.apply(isNull(again.state) ? undefined : again, settings));
  expect(getAttribute(repaired.state, "revision")).not.toBe(getAttribute(made.state, "revision"));
  await expectProven();
  await expectSettled(repaired, settings);
  const heldAgain = await expectSuccess(run().driver.apply(repaired, held));
  const removed = await expectSuccess(run().driver.apply(heldAgain, undefined));
  expect(removed.decision.keeps, "a hold keeps no object that is as it was applied").not.toBe("modified");
}

/** @module Imports an object that is already in the desired state, and then applies its configuration. */
import { expect } from "vitest";
import { createDriver, toContractProvider } from "../../../src/sdk/testing/engine-simulator.ts";
import { getPath } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { contracts } from "../kinds.ts";
import { type CaseFixture, expectSuccess } from "./case-fixture.ts";

export async function checkImport({
  row,
  run,
  settings,
  expectSettled,
  expectProven,
}: CaseFixture): Promise<void> {
  const { importedAs, rewrittenAfterImport } = contracts.get(row.type)!;
  const { state } = await expectSuccess(run().driver.apply(undefined, settings));
  const { provider, writes } = run();
  const id = `circuit/host:${importedAs ?? getPath(state, at("id"))!.data}`;
  const { imported, diagnostics } = await provider.importResource(row.type, id, getPath(state, at("ssh")));
  expect(diagnostics).toEqual([]);

  // This driver also round-trips the object through the JSON of the state file.
  const driver = createDriver(toContractProvider(provider), row.type);
  const applied = await expectSuccess(driver.apply(await driver.read(imported[0]!), settings));
  expect(applied.decision.action).toMatch(/^(none|update)$/);
  expect(writes() > 0, "the host was written to").toBe(rewrittenAfterImport !== undefined);
  await expectSettled(applied, settings);
  await expectSuccess(driver.apply(applied, undefined));
  await expectProven();
}

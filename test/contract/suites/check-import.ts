/** @module Imports an object that is already in the desired state, and then applies its configuration. */
import { expect } from "vitest";
import { createDriver, toContractProvider } from "../../../src/sdk/testing/engine-simulator.ts";
import { getPath } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { type PlainObject, toPlain } from "../../../src/values/plain-data.ts";
import { isConfigurable } from "../../../src/values/schema/schema.ts";
import { contracts } from "../kinds.ts";
import { type CaseFixture, expectSuccess } from "./case-fixture.ts";

/** Creates the object of a contract case, and imports it in a new run. */
async function createAndImport({ row, run, settings }: CaseFixture) {
  const { importedAs } = contracts.get(row.type)!;
  const { state } = await expectSuccess(run().driver.apply(undefined, settings));
  const { provider, writes } = run();
  const id = `circuit/host:${importedAs ?? getPath(state, at("id"))!.data}`;
  const { imported, diagnostics } = await provider.importResource(row.type, id, getPath(state, at("ssh")));
  expect(diagnostics).toEqual([]);

  // This driver also round-trips the object through the JSON of the state file.
  const driver = createDriver(toContractProvider(provider), row.type);
  return { provider, driver, writes, stored: await driver.read(imported[0]!) };
}

/**
 * Expects the imported settings to be valid and to plan no changes. Like `tofu plan -generate-config-out`, it copies
 * every setting from the state, except for the sensitive ones.
 */
export async function checkImportedSettings(subject: CaseFixture): Promise<void> {
  const { provider, driver, stored } = await createAndImport(subject);
  const { attributes } = provider.schema.resources.get(subject.row.type)!;
  const settings = Object.entries(toPlain(stored.state) as PlainObject).filter(([name]) => {
    const attribute = attributes[name];
    return attribute === undefined || (isConfigurable(attribute) && !attribute.sensitive);
  });
  const { planned } = await driver.plan(stored, Object.fromEntries(settings));
  expect(toPlain(planned)).toEqual(toPlain(stored.state));
}

export async function checkImport(subject: CaseFixture): Promise<void> {
  const { row, settings, expectSettled, expectProven } = subject;
  const { rewrittenAfterImport, revokesImported } = contracts.get(row.type)!;
  const { driver, writes, stored } = await createAndImport(subject);
  const applied = await expectSuccess(driver.apply(stored, settings));
  expect(applied.decision.action).toMatch(/^(none|update)$/);
  expect(writes() > 0, "the host was written to").toBe(rewrittenAfterImport !== undefined);
  await expectSettled(applied, settings);
  await expectSuccess(driver.apply(applied, undefined));
  if (!revokesImported) return expectProven();
  expect(await subject.stage.shell(row.proof!(subject.root)), "the access is revoked").not.toBe(0);
}

/** Tests that an object can still be deleted after the SSH key that created it has been rotated. */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const path = (name: string) => join(embedded.host.root, name);
const file = (step: string, name = step) =>
  `step "${step}" {\nfile {\n path = "${path(name)}"\n content = "${step}"\n}\n}\n`;
const renewed = { key: "renewed" };
const renewKey = () => renameSync(join(embedded.directory, "key"), join(embedded.directory, "renewed"));

test("replaces an object in the same apply that rotates the key", async () => {
  await embedded.apply(file("one"));
  renewKey();
  const { failed, replaced } = await embedded.apply(file("one", "other"), renewed);
  expect(failed).toEqual([]);
  expect(replaced).toBe(1);
  expect([existsSync(path("one")), existsSync(path("other"))]).toEqual([false, true]);
});

test("deletes a removed step with the new key of the remaining steps on its host", async () => {
  await embedded.apply(file("one") + file("two"));
  renewKey();
  const { failed, deleted, plan } = await embedded.apply(file("two"), renewed);
  expect(plan.diagnostics).toEqual([]);
  expect(failed).toEqual([]);
  expect(deleted).toBe(1);
  expect([existsSync(path("one")), existsSync(path("two"))]).toEqual([false, true]);
});

/**
 * Tests that a killed delete does not leave the parent directories that Conn3x created. The full suite cannot show this,
 * because its earlier tests have already created the parents.
 */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { lifecycleCases } from "./kinds.ts";
import { createCaseFixture, expectSuccess } from "./suites/case-fixture.ts";

const stage = useDemoHost({});

test.each(["conn3x_link", "conn3x_directory"])("%s is removed with its parent in one write", async (type) => {
  const sessions = createSessionPool();
  const root = mkdtempSync(join(tmpdir(), "conn3x-killed-"));
  onTestFinished(async () => {
    await sessions.close();
    rmSync(root, { recursive: true });
  });
  const row = lifecycleCases.find((one) => one.type === type)!;
  const { run, settings } = createCaseFixture(stage(), sessions, row, root);
  const stored = await expectSuccess(run().driver.apply(undefined, settings));
  await run(1).driver.apply(stored, undefined);
  expect(readdirSync(root)).toEqual([]);
});

/** @module Runs one generated bad commit of each type with the embedded engine. See test/stories/README.md. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { runHarness } from "./story-suite.ts";

describeLab("generated bad commits", () => {
  test("leave a service that works and can restart, and one apply reverts or fixes them (G7)", {
    timeout: 400_000,
  }, async () => {
    const { status, stdout, stderr } = await runHarness("stories/bad-commits", ["--seed=6", "--count=6"]);
    expect(stdout + stderr).toMatch(/^0 of 6 bad commits failed/m);
    expect(status, stdout).toBe(0);
  });
});

/** @module Runs a fixed sample of generated edits with the embedded engine. See test/stories/README.md. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { runHarness } from "./story-suite.ts";

describeLab("generated edits", () => {
  test("leave the host like a fresh one, and restart only services whose files changed", {
    timeout: 400_000,
  }, async () => {
    const { status, stdout, stderr } = await runHarness("stories/edits", ["--seed=7", "--count=10"]);
    expect(stdout + stderr).toMatch(/^0 of 10 edits failed/m);
    expect(status, stdout).toBe(0);
  });
});

import { expect, test } from "vitest";
import { decideRestore } from "./decide-restore.ts";

test.each([
  // change, lasting change, check, decision
  ["doubtful", false, "not_run", "restore"],
  ["doubtful", true, "failed", "restore"],
  ["doubtful", true, "passed", "keep_and_warn"],
  ["doubtful", true, "missing", "keep_and_warn"],
  ["complete", false, "failed", "restore"],
  ["complete", false, "passed", "keep"],
  ["complete", false, "missing", "keep_and_warn"],
  ["complete", true, "failed", "restore"],
  ["complete", true, "passed", "keep"],
  ["complete", true, "missing", "keep_and_warn"],
] as const)(
  "decides on a %s change (lasting change: %s, check: %s): %s",
  async (change, hasLastingChange, check, decision) => {
    const result = await decideRestore({ isDoubtful: change === "doubtful", hasLastingChange }, async () =>
      check === "not_run" ? expect.unreachable() : { status: check, detail: "" },
    );
    expect(result.decision).toBe(decision);
  },
);

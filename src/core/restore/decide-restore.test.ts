import { expect, test } from "vitest";
import { decideRestore } from "./decide-restore.ts";

test.each([
  // change, lasting change, check, decision
  ["doubtful", false, "not_run", "restore"],
  ["doubtful", true, "not_run", "run_check"],
  ["doubtful", true, "failed", "restore"],
  ["doubtful", true, "passed", "keep_and_warn"],
  ["doubtful", true, "missing", "keep_and_warn"],
  ["complete", false, "not_run", "run_check"],
  ["complete", false, "failed", "restore"],
  ["complete", false, "passed", "keep"],
  ["complete", false, "missing", "keep_and_warn"],
  ["complete", true, "not_run", "run_check"],
  ["complete", true, "failed", "restore"],
  ["complete", true, "passed", "keep"],
  ["complete", true, "missing", "keep_and_warn"],
] as const)(
  "decides on a %s change (lasting change: %s, check: %s): %s",
  (change, hasLastingChange, check, decision) => {
    expect(decideRestore({ isDoubtful: change === "doubtful", hasLastingChange, check })).toBe(decision);
  },
);

import { expect, test } from "vitest";
import { decideRestore } from "./decide-restore.ts";

test.each([
  // stage, check, circumstances, files, reason
  ["failed", "missing", "", "old", "failed"],
  ["failed", "missing", "migration", "new", "migration"],
  ["failed", "missing", "migration requested", "old", "failed"],
  ["failed", "missing", "first requested", "new", "first_start"],
  ["failed", "missing", "migration network", "old", "network"],
  ["incomplete", "passed", "", "old", "incomplete"],
  ["incomplete", "failed", "migration", "new", "migration"],
  ["incomplete", "passed", "migration requested", "new", "migration"],
  ["incomplete", "failed", "migration requested", "old", "failed"],
  ["complete", "missing", "", "old", "untested"],
  ["complete", "missing", "migration requested", "new", "migration"],
  ["complete", "missing", "first", "new", "first_start"],
  ["complete", "failed", "", "old", "failed"],
  ["complete", "passed", "", "new", "tested"],
  ["complete", "passed", "network", "old", "network"],
] as const)("%s, check %s, with '%s': the %s files, as %s", (stage, check, given, files, reason) => {
  const decision = decideRestore({
    stage,
    check,
    isNetwork: given.includes("network"),
    isFirstStart: given.includes("first"),
    isRequested: given.includes("requested"),
    followsMigration: given.includes("migration"),
  });
  expect(decision).toEqual({ files, reason });
});

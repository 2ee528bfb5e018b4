import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { isInspectionFailure, isSearchDenied, isUnsafePath } from "./failure-reasons.ts";

/** Returns the strings that a shell library assigns to a variable, in source order. */
function assignedStrings(library: string, variable: string): readonly string[] {
  const source = readFileSync(new URL(`walk/${library}`, import.meta.url), "utf8");
  const assignment = new RegExp(`\\b${variable}=(?:'([^']+)'|"([^"]+)")`, "g");
  return [...source.matchAll(assignment)].map(([, single, double]) => single ?? double!);
}

/** Returns the reasons of `go.sh`. A reason that extends `$c3x_reason` is joined to the preceding complete reason. */
function walkReasons(): readonly string[] {
  let previous = "";
  return assignedStrings("go.sh", "c3x_reason").map((reason) => {
    if (reason.startsWith("$c3x_reason")) return previous + reason.slice("$c3x_reason".length);
    previous = reason;
    return reason;
  });
}

test("classifies the two refusals of an untrusted symbolic link as unsafe", () => {
  expect(walkReasons().filter(isUnsafePath)).toHaveLength(2);
});

test("classifies a path between directories of different users as unsafe", () => {
  expect(assignedStrings("ancestors.sh", "c3x_unsafe").map(isUnsafePath)).toEqual([true]);
});

test("classifies missing search permission as an inspection failure, not as an unsafe path", () => {
  const denied = walkReasons().filter(isSearchDenied);
  expect(denied).toHaveLength(2);
  expect(denied.every(isInspectionFailure)).toBe(true);
  expect(denied.some(isUnsafePath)).toBe(false);
});

import { expect, test } from "vitest";
import { matchesAnyPattern } from "./shared/matches-any-pattern.ts";
import { listAllowedRemovals } from "./side-effects.ts";

test("allows only the removals that the plan showed or that another step requests", () => {
  const object = { allow_removal: ["x-*"], removed_later: ["y"] };
  const named = new Set(["z"]);
  expect(listAllowedRemovals(object, { named })).toEqual(["x-*", "y", "z"]);
  expect(listAllowedRemovals(object, { named, shown: ["x-use1"] })).toEqual(["x-use1", "z"]);
});

test.each([
  ["x-use*", "x-use1", true],
  ["x.y", "xzy", false],
  ["g++", "g++", true],
  ["x?", "x1", true],
  ["*", "anything:i386", true],
  ["x", "x1", false],
])("matches the pattern %s against %s: %s", (pattern, name, expected) => {
  expect(matchesAnyPattern([pattern], name)).toBe(expected);
});

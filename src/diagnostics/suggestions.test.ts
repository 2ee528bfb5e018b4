import { describe, expect, it } from "vitest";
import { didYouMean, findClosestName } from "./suggestions.ts";

describe("findClosestName", () => {
  it.each([
    ["uper", ["lower", "upper"], "upper"],
    ["moduel", ["module", "model"], "module"],
    ["Path", ["path"], "path"],
    ["lenght", ["length"], "length"],
    ["vra", ["var", "local"], "var"],
    ["abc", ["xyz", "abcdef"], undefined],
    ["if", ["of", "path"], "of"],
    ["no", ["path"], undefined],
    ["x", [], undefined],
    ["b", ["a"], undefined],
    ["A", ["a"], "a"],
  ])("given %s and the candidates %j, returns %s", (name, candidates, found) => {
    expect(findClosestName(name, candidates)).toBe(found);
  });

  it("formats a suggestion only if a candidate is similar", () => {
    expect(didYouMean("uper", ["upper"])).toBe(' Did you mean "upper"?');
    expect(didYouMean("uper", ["x"])).toBe("");
  });
});

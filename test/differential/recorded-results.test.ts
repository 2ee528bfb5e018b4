/**
 * @module Compares our evaluator with results recorded from OpenTofu 1.12's console, so that no engine has to be
 * installed.
 */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { evaluateLikeConsole, loadExpressions } from "./expression-results.ts";

describe("OpenTofu 1.12", () => {
  const recorded = JSON.parse(readFileSync(new URL("recorded.json", import.meta.url), "utf8")) as Record<
    string,
    string
  >;

  it("has a recorded result for every expression", () => {
    const missing = loadExpressions("tofu").filter((expression) => !Object.hasOwn(recorded, expression));
    expect(missing).toEqual([]);
  });

  it.each(Object.entries(recorded))(
    "evaluates %s to the same result as our evaluator",
    (expression, answer) => {
      expect(evaluateLikeConsole(expression)).toBe(answer);
    },
  );
});

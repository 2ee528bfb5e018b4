/**
 * @module Compares our evaluator with the console of the engine on the PATH.
 *
 * With `RECORD=1` and tofu on the PATH, it also records the results for the test in `test/differential`.
 */
import { writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { failure, findEngine } from "../../differential/console.ts";
import {
  configuration,
  evaluateLikeConsole,
  loadExpressions,
} from "../../differential/expression-results.ts";

const engine = findEngine();
if (engine === undefined) {
  console.warn(
    "Neither tofu nor terraform is on the PATH, so expressions are only compared with recorded results.",
  );
}
const mayFail = (expression: string): boolean => evaluateLikeConsole(expression) === failure;

describe.skipIf(engine === undefined)("a real engine", () => {
  const expressions = engine === undefined ? [] : loadExpressions(engine.name);
  const answers = engine?.evaluate(expressions, configuration, mayFail) ?? [];

  it.each(expressions.map((expression, i) => [expression, answers[i]!] as const))(
    "evaluates %s to the same result as our evaluator",
    (expression, answer) => {
      expect(evaluateLikeConsole(expression)).toBe(answer);
    },
  );

  if (process.env.RECORD === "1" && engine?.name === "tofu") {
    const recorded = Object.fromEntries(expressions.map((expression, i) => [expression, answers[i]]));
    writeFileSync(
      new URL("../../differential/recorded.json", import.meta.url),
      `${JSON.stringify(recorded, null, 2)}\n`,
    );
  }
});

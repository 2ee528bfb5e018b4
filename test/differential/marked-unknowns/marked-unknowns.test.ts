/**
 * @module Calls every function with sensitive and unknown arguments, and compares the results with those recorded from
 * OpenTofu 1.12's console. Our evaluator may keep a sensitive mark on an unknown value even if OpenTofu drops it.
 *
 * To record the results again, run with `RECORD=1` and tofu on the PATH.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, it, test } from "vitest";
import { createFunctionTable } from "../../../src/lang/eval/functions/function-table.ts";
import { failure, findEngine } from "../console.ts";
import { configuration, evaluateLikeConsole } from "../expression-results.ts";
import {
  buildSensitivityProbe,
  type CallResult,
  calls,
  expandCall,
  formatCallResult,
  isSecret,
  parseCallResult,
} from "./call-results.ts";
import { literalCall } from "./variants.ts";

const recordedFile = new URL("recorded.json", import.meta.url);

/**
 * Calls for which OpenTofu is wrong. With unknown elements, `formatlist` advances only the first list and `matchkeys`
 * finds no match.
 */
const wrongInOpenTofu =
  /^formatlist\("%s-%s", tolist\(\[\(local|^matchkeys\(.*local\.bool \? (\["x"\] : \["x"\]|"x" : "x")\)?\)*\]?\)$/;
/** Calls for which OpenTofu panics internally or ignores a sensitive null. */
const openTofuQuirks = ['templatestring("a", sensitive({ a = "x" }))', 'merge({ a = "x" }, sensitive('];

const isKnownDifference = (expression: string): boolean =>
  wrongInOpenTofu.test(expression) || openTofuQuirks.some((text) => expression.startsWith(text));

if (process.env.RECORD === "1") {
  const tofu = findEngine();
  if (tofu?.name !== "tofu") throw new Error("Recording requires tofu on the PATH.");
  const expressions = calls.flatMap(expandCall);
  const fails = tofu.evaluate(
    expressions.map((expression) => `can(${expression})`),
    configuration,
  );
  const failing = new Set(expressions.filter((_, i) => fails[i] === "false"));
  const shown = tofu.evaluate(expressions, configuration, (expression) => failing.has(expression));
  const secret = tofu.evaluate(expressions.map(buildSensitivityProbe), configuration, (text) =>
    [...failing].some((expression) => buildSensitivityProbe(expression) === text),
  );
  const answers = new Map(
    expressions.map((expression, i) => [
      expression,
      formatCallResult({ shown: shown[i]!, isSecret: isSecret(secret[i]!) }),
    ]),
  );
  const recorded = Object.fromEntries(
    calls.map((call) => [call, expandCall(call).map((expression) => answers.get(expression)!)]),
  );
  writeFileSync(recordedFile, `${JSON.stringify(recorded, null, 1)}\n`);
}

const recorded = JSON.parse(readFileSync(recordedFile, "utf8")) as Record<string, readonly string[]>;

const evaluateCall = (expression: string): CallResult => ({
  shown: evaluateLikeConsole(expression),
  isSecret: isSecret(evaluateLikeConsole(buildSensitivityProbe(expression))),
});

test("the test calls cover every function", () => {
  const called = new Set(calls.map((call) => literalCall(call)!.name));
  const uncalled = [...createFunctionTable({ baseDirectory: "/nonexistent" }).keys()].filter(
    (name) => !called.has(name),
  );
  // These functions take no arguments or are not supported.
  expect(uncalled).toEqual(["timestamp", "plantimestamp", "uuid", "bcrypt", "rsadecrypt"]);
});

it.each(calls)("%s propagates sensitive and unknown values like OpenTofu", (call) => {
  const expressions = expandCall(call);
  expect(recorded[call]?.length).toBe(expressions.length);
  const different = expressions.flatMap((expression, i) => {
    const found = evaluateCall(expression);
    const wanted = parseCallResult(recorded[call]![i]!);
    const isStricter = found.isSecret && wanted.shown.includes("(known after apply)");
    const isSame = found.shown === wanted.shown && (found.isSecret === wanted.isSecret || isStricter);
    // Even if OpenTofu's result is wrong, ours must be sensitive whenever OpenTofu's is.
    if (isKnownDifference(expression) ? found.isSecret || !wanted.isSecret : isSame) return [];
    return [{ expression, found, wanted }];
  });
  expect(different).toEqual([]);
  expect(expressions.filter((expression) => evaluateLikeConsole(expression) === failure)).toEqual([]);
});

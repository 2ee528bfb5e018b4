/** @module Compares conversions and `==` with OpenTofu's for every pair from a list of known, null and unknown values. */
import { describe, expect, it } from "vitest";
import { failure, openConsole } from "../../differential/console.ts";
import { configuration, evaluateLikeConsole } from "../../differential/expression-results.ts";
import { findEngines } from "../engine.ts";

const tofu = findEngines().find(({ name }) => name === "tofu");

const scalars = ["null", "tostring(null)", '"a"', "1", "local.any", "local.string"];
const values = [
  ...scalars,
  ...scalars.map((scalar) => `[${scalar}]`),
  ...scalars.map((scalar) => `{ k = ${scalar} }`),
  ...["[]", "{}", 'tolist(["a"])', 'toset(["a"])', 'tomap({ k = "a" })', "local.list"],
];

const templates = ["A == B", "tomap({ a = A, b = B })", 'tomap({ a = A, b = B, c = "c" })', "tolist([A, B])"];

describe.skipIf(tofu === undefined)("values of different types", () => {
  it.each(templates)("evaluates %s like OpenTofu", (template) => {
    const expressions = values.flatMap((a) => values.map((b) => template.replace("A", a).replace("B", b)));
    const { evaluate } = openConsole(tofu!);
    // The first run finds the errors. The second run omits `try` elsewhere, so that it shows partly unknown results.
    const attempts = evaluate(expressions, configuration, () => true);
    const failing = new Set(expressions.filter((_, i) => attempts[i] === failure));
    const expected = evaluate(expressions, configuration, (expression) => failing.has(expression));
    const differences = expressions
      .map((expression, i) => ({ expression, tofu: expected[i], ours: evaluateLikeConsole(expression) }))
      .filter((results) => results.tofu !== results.ours);
    expect(differences).toEqual([]);
  });
});

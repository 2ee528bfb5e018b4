import { describe, expect, it } from "vitest";
import { convert, isConversionError } from "../../values/convert.ts";
import { showValue } from "../../values/format-value.ts";
import { withMark } from "../../values/marks.ts";
import { stringType } from "../../values/type.ts";
import type { Value } from "../../values/value.ts";
import { unknownValue } from "../../values/value.ts";
import { evaluate } from "./evaluate.ts";
import { applyDefaults } from "./optional-attribute-defaults.ts";
import { createScope } from "./scope.ts";
import { parseTestExpression } from "./testing.ts";
import { parseTypeConstraint } from "./type-constraint.ts";

function formatWithDefaults(type: string, value: Value): string {
  const constraint = parseTypeConstraint(parseTestExpression(type));
  const converted = convert(applyDefaults(value, constraint.defaults), constraint.type);
  return isConversionError(converted) ? converted.error : showValue(converted.value).replace(/\s+/g, " ");
}

const evaluateConstant = (text: string): Value => evaluate(parseTestExpression(text), createScope({})).value;

// The tests in test/differential compare more cases with a real engine.
describe("applyDefaults", () => {
  it.each([
    ["object({ a = optional(string, 5) })", "{}", '{ "a" = "5" }'],
    ["object({ a = optional(string, 5) })", "{ a = null }", '{ "a" = "5" }'],
    ["object({ a = optional(string, 5) })", '{ a = "x" }', '{ "a" = "x" }'],
    ["object({ a = optional(string) })", "{}", '{ "a" = tostring(null) }'],
    [
      "list(object({ a = optional(object({ b = optional(number, 1) }), {}) }))",
      "[{}, { a = { b = 2 } }]",
      'tolist([ { "a" = { "b" = 1 } }, { "a" = { "b" = 2 } }, ])',
    ],
    ["map(object({ a = optional(bool, true) }))", "{ x = {} }", 'tomap({ "x" = { "a" = true } })'],
    ["tuple([object({ a = optional(number, 1) })])", "[{}]", '[ { "a" = 1 }, ]'],
    ["set(object({ a = optional(number, 1) }))", "[{}, { a = 1 }]", 'toset([ { "a" = 1 }, ])'],
  ])("applies the defaults of %s to %s", (type, text, result) => {
    expect(formatWithDefaults(type, evaluateConstant(text))).toBe(result);
  });

  it("preserves the marks of the value", () => {
    const value = withMark(evaluateConstant("{}"), "sensitive");
    const { defaults } = parseTypeConstraint(parseTestExpression("object({ a = optional(number, 1) })"));
    expect(applyDefaults(value, defaults).marks?.has("sensitive")).toBe(true);
  });

  it("returns the value unchanged if it is unknown or the type has no defaults", () => {
    const unknown = unknownValue(stringType);
    expect(applyDefaults(unknown, { values: new Map() })).toBe(unknown);
    expect(applyDefaults(unknown, undefined)).toBe(unknown);
  });
});

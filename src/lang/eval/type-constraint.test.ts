import { describe, expect, it } from "vitest";
import { typeText } from "../../values/testing/type-text.ts";
import { parseTestExpression } from "./testing.ts";
import { parseTypeConstraint } from "./type-constraint.ts";

// The tests in test/differential compare the behaviour of valid constraints with a real engine.
describe("parseTypeConstraint", () => {
  it("parses deeply nested types", () => {
    const text = "map(list(object({ a = optional(tuple([set(string), any]), null), b = number })))";
    const { type, diagnostics } = parseTypeConstraint(parseTestExpression(text));
    expect(diagnostics).toEqual([]);
    expect(typeText(type)).toBe("map(list(object({a=optional(tuple([set(string),any])),b=number})))");
  });

  it.each([
    ["strnig", 'The keyword "strnig" is not a valid type specification. Did you mean "string"?', "strnig"],
    ["list", "The list type constructor requires one argument, for example list(string).", "list"],
    ["lst(string)", 'The keyword "lst" is not a valid type constructor. Did you mean "list"?', "lst"],
    ["list(string, number)", "The list type constructor requires one argument.", "number"],
    ['"number"', "A type must not be in quotes. Remove the quotes.", '"number"'],
    [
      "object(string)",
      "The object type constructor requires a map of attribute types: object({ name = string }).",
      "string",
    ],
    [
      "tuple(string)",
      "The tuple type constructor requires a list of element types: tuple([string, number]).",
      "string",
    ],
    [
      "optional(string)",
      "The optional() modifier is allowed only for the attributes of an object() type.",
      "optional(string)",
    ],
    [
      'object({ "a" = string })',
      "Object constructor map keys must be attribute names, written without quotes.",
      '"a"',
    ],
    [
      'object({ a = optional(number, "x") })',
      "This default value is not compatible with the attribute's type constraint: a number is required.",
      '"x"',
    ],
    [
      "object({ a = optional(number, var.x) })",
      'The default must be a constant. There is no variable named "var".',
      "var.x",
    ],
    [
      "1 + 1",
      "A type specification is either a primitive type keyword (bool, number, string), the keyword any, or a complex type constructor call, like list(string).",
      "1 + 1",
    ],
  ])("rejects %s", (text, detail, at) => {
    const { diagnostics } = parseTypeConstraint(parseTestExpression(text));
    expect(diagnostics.map((problem) => problem.detail)).toEqual([detail]);
    const { range } = diagnostics[0]!;
    expect(text.slice(range!.start, range!.end)).toBe(at);
  });

  // This matches OpenTofu 1.12.
  it("accepts keywords as attribute names", () => {
    const { type, diagnostics } = parseTypeConstraint(
      parseTestExpression("object({ true = bool, null = optional(string) })"),
    );
    expect(diagnostics).toEqual([]);
    expect(type).toMatchObject({
      kind: "object",
      attributes: { true: { kind: "bool" }, null: { kind: "string" } },
    });
  });

  it.each([
    ['list("string")', '"string"'],
    ['object({ a = "list" })', '"list"'],
    ['tuple(["map"])', '"map"'],
    ["(string)", "(string)"],
    ["object({ a = string, a = number })", "a"],
    ["object({ true = bool, true = string })", "true"],
  ])("rejects %s as OpenTofu does", (text, at) => {
    const { diagnostics } = parseTypeConstraint(parseTestExpression(text));
    expect(diagnostics.map(({ summary }) => summary)).toEqual(["Invalid type specification"]);
    const { range } = diagnostics[0]!;
    expect(text.slice(range!.start, range!.end)).toBe(at);
  });

  it("accepts a legacy quoted type at the top level", () => {
    expect(parseTypeConstraint(parseTestExpression('"list"'))).toMatchObject({
      type: { kind: "list" },
      diagnostics: [],
    });
  });
});

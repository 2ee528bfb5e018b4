import { describe, expect, it } from "vitest";
import { parseTestExpression } from "../../lang/eval/testing.ts";
import { unwrapTypeCalls } from "./console-type-function.ts";

const unwrap = (text: string) => {
  const { operand: expression, depth, problems } = unwrapTypeCalls(parseTestExpression(text));
  const { file, start, end } = expression;
  return { text: file.text.slice(start, end), depth, problems: problems.map(({ summary }) => summary) };
};

// The expected results match the console of OpenTofu 1.12.
describe("the console's type function", () => {
  it.each<[string, string, number]>([
    ["1", "1", 0],
    ["type(1)", "1", 1],
    ["(type([1]))", "[1]", 1],
    [`"\${type(1)}"`, "1", 1],
    ["type(type(1))", "1", 2],
  ])("unwraps %s to %s", (text, operand, depth) => {
    expect(unwrap(text)).toEqual({ text: operand, depth, problems: [] });
  });

  it.each([
    ['[type("a")]'],
    ["{ a = type(1) }"],
    ['type(1) == "number"'],
    ["upper(type(1))"],
    ["type([type(1)])"],
  ])("rejects the nested call in %s", (text) =>
    expect(unwrap(text).problems).toEqual(["Invalid use of type function"]),
  );

  it.each([["type()"], ["type(1, 2)"]])("rejects the wrong number of arguments in %s", (text) =>
    expect(unwrap(text).problems).toEqual(["Invalid number of arguments for type function"]),
  );
});

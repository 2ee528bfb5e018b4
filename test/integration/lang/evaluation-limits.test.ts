import { describe, expect, it } from "vitest";
import { evaluate } from "../../../src/lang/eval/evaluate.ts";
import { createFunctionTable } from "../../../src/lang/eval/functions/function-table.ts";
import { createScope } from "../../../src/lang/eval/scope.ts";
import { parseTestExpression } from "../../../src/lang/eval/testing.ts";
import { measureCpuSeconds } from "../../support/timing.ts";

const scope = createScope({}, createFunctionTable({ baseDirectory: "/nonexistent" }));

/** Evaluates an expression and returns the detail of its first diagnostic, if any. */
const firstErrorDetail = (text: string): string | undefined =>
  evaluate(parseTestExpression(text), scope).diagnostics[0]?.detail.replace(
    /^Call to function "\w+" failed: /,
    "",
  );

const aliases = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} {x: *a${i}, y: *a${i}}\\n`);

describe("memory and time limits", () => {
  it.each([
    ['format("%1000000000d", 1)', "width and precision must not exceed 1000000"],
    ['format("%.1000000000f", 1)', "width and precision must not exceed 1000000"],
    ["setproduct(range(1000), range(1000), range(1000))", "the product has more than 2000000 elements"],
    [
      'concat([for c in range(3): split("", format("%999999d", 1))]...)',
      "the result has more than 2000000 elements.",
    ],
    [
      '[for a in [1, 2, 3]: [for b in split("", format("%999999d", 1)): b]]',
      "An expression can iterate over at most 2000000 items, including those of nested loops.",
    ],
    [`yamldecode("a0: &a0 {a: 1}\\n${aliases.join("")}")`, "document contains excessive aliasing."],
    ["sum([1 / 0, -1 / 0])", "the result is not a number."],
    ['join(format("%1000000d", 1), range(1000))', "the result would be too large."],
  ])("rejects %s", (text, problem) => {
    expect(firstErrorDetail(text)).toContain(problem);
  });

  it("accepts a YAML document with a moderate number of aliases", () => {
    expect(
      firstErrorDetail(`yamldecode("a0: &a0 {a: 1}\\n${aliases.slice(0, 10).join("")}")`),
    ).toBeUndefined();
  });

  it.each([
    ["trimspace", " ", "x"],
    ["chomp", "\\n", "x"],
  ])("runs %s in linear time", (name, space, letter) => {
    const seconds = measureCpuSeconds(() => {
      expect(firstErrorDetail(`${name}("${space.repeat(300_000)}${letter}")`)).toBeUndefined();
    });
    expect(seconds).toBeLessThan(5);
  });

  it("flattens 250,000 nested lists", () => {
    expect(firstErrorDetail("flatten([for a in range(500): [for b in range(500): [a, b]]])")).toBeUndefined();
  });
});

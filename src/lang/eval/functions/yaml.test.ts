import { describe, expect, it } from "vitest";
import { showValue } from "../../../values/format-value.ts";
import { evaluate } from "../evaluate.ts";
import { createScope } from "../scope.ts";
import { parseTestExpression } from "../testing.ts";
import { createFunctionTable } from "./function-table.ts";

const functions = createFunctionTable({ baseDirectory: "/nonexistent" });

function decodeAndFormat(yaml: string, use = "yamldecode(text)"): string {
  const text = evaluate(parseTestExpression(JSON.stringify(yaml)), createScope({})).value;
  const outcome = evaluate(parseTestExpression(use), createScope({ text }, functions));
  return outcome.diagnostics[0]?.detail ?? showValue(outcome.value).replace(/\s+/g, " ");
}

// The tests in test/differential compare scalars and styles with a real engine.
describe("yamldecode", () => {
  it("resolves an alias to the closest preceding anchor with that name", () => {
    expect(decodeAndFormat("- &a 1\n- *a\n- &a 2\n- *a")).toBe("[ 1, 1, 2, 2, ]");
    expect(decodeAndFormat("base: &b {k: 1}\nitem:\n  <<: *b\n  l: 2")).toContain(
      '"item" = { "k" = 1 "l" = 2 }',
    );
  });

  it("rejects escaped surrogates, even when they form a pair", () => {
    for (const text of ['"\\ud800"', 'a: "x\\\\\\uDFFF"', '["\\ud83d\\ude00"]', '"\\U0000d800": 1'])
      expect(decodeAndFormat(text)).toContain("found invalid Unicode character escape code");
    expect(decodeAndFormat('"\\\\ud800 \\u00e9"')).toBe('"\\\\ud800 é"');
    expect(decodeAndFormat("'\\ud800'")).toBe('"\\\\ud800"');
  });

  it("rejects an alias that is recursive or precedes its anchor", () => {
    expect(decodeAndFormat("&a [*a]")).toContain('cannot refer to anchor "a" from inside its own value');
    expect(decodeAndFormat("[*b, &b 1]")).toMatch(/anchor/);
  });

  it("rejects nested aliases that would expand to billions of nodes", () => {
    const level = (i: number) =>
      `a${i}: &a${i} [${Array(9)
        .fill(`*a${i - 1}`)
        .join(", ")}]`;
    const levels = ["a0: &a0 [x, x, x, x, x, x, x, x, x]", level(1), level(2), level(3)];
    expect(decodeAndFormat(levels.join("\n"), "length(yamldecode(text).a3)")).toBe("9");
    for (let i = 4; i < 30; i++) levels.push(level(i));
    expect(decodeAndFormat(levels.join("\n"), "length(yamldecode(text).a29)")).toContain(
      "excessive aliasing",
    );
  });

  it("reports the line of a syntax error, and rejects a second document", () => {
    expect(decodeAndFormat("a: 1\nb: [")).toContain("on line 2, column");
    expect(decodeAndFormat("a: 1\n---\nb: 2")).toContain("unexpected extra content");
  });
});

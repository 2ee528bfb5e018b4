import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { quote } from "../../shell/script.ts";
import { createRedactor } from "./redactor.ts";

const redactorWith = (...secrets: string[]) => {
  const redactor = createRedactor();
  for (const secret of secrets) redactor.add(secret);
  return redactor;
};

describe("conceal", () => {
  test.each([
    ["in plain text", "x hunter2 y", "x (secret) y"],
    ["as base64", `x ${Buffer.from("hunter2").toString("base64")} y`, "x (secret)== y"],
    [
      "at the start of a longer base64 string",
      `x ${Buffer.from("hunter2!more").toString("base64")} y`,
      /^x \(secret\)\S+ y$/,
    ],
    ["only if it matches exactly", "hunter 2", "hunter 2"],
  ])("masks a secret %s", (_, text, expected) => {
    expect(redactorWith("hunter2").conceal(text)).toEqual(
      typeof expected === "string" ? expected : expect.stringMatching(expected),
    );
  });

  test("masks each line of a multi-line secret, and a secret that starts with another secret", () => {
    const { conceal } = redactorWith("first line\nsecond line\n", "hunt", "hunter2");
    expect(conceal("a second line, hunter2, hunt")).toBe("a (secret), (secret), (secret)");
  });

  test("masks JSON-escaped and URL-encoded secrets", () => {
    const { conceal } = redactorWith('a"b\\c d');
    expect(conceal(JSON.stringify({ x: 'a"b\\c d' }))).toBe('{"x":"(secret)"}');
    expect(conceal(`?q=${encodeURIComponent('a"b\\c d')}`)).toBe("?q=(secret)");
  });

  test("masks any secret that is shell-quoted once or twice", () => {
    fc.assert(
      fc.property(fc.string({ minLength: 4, maxLength: 12 }), (secret) => {
        fc.pre(!secret.includes("\0") && !"'(secret)'".includes(secret) && !/^[')(]*$/.test(secret));
        const { conceal } = redactorWith(secret);
        for (const text of [secret, `a ${quote(secret)} b`, quote(quote(secret))]) {
          expect(conceal(text)).toContain("(secret)");
          expect(conceal(text)).not.toContain(secret);
        }
      }),
    );
  });
});

test("reports a secret that is too short to be masked", () => {
  expect(redactorWith("hunter2", "").hasShortSecret()).toBe(false);
  const { conceal, hasShortSecret: hasShort } = redactorWith("abc");
  expect(hasShort()).toBe(true);
  expect(conceal("abc")).toBe("abc");
});

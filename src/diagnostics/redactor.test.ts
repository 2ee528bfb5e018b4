import * as fc from "fast-check";
import { afterEach, describe, expect, test } from "vitest";
import { quote } from "../host/shell/script.ts";
import { clearSecretRegistry, registerSecrets } from "../values/secrets/secret-registry.ts";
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

  test("masks any secret that is shell-quoted once or twice", async () => {
    await fc.assert(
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

describe("with secrets in the registry", () => {
  afterEach(clearSecretRegistry);

  test.each([
    ["masks a secret that was not added", "a correct-horse b", "a (secret) b"],
    ["masks an encoded secret", Buffer.from("correct-horse").toString("hex"), "(secret)"],
    ["masks a wrapped secret", "a\n  corr\r\n  ect-ho\n  rse b\nc", "a\n  (secret) b\nc"],
    ["masks a shortened secret", "a... correct-h... b correct-ho…", "a... (secret)... b (secret)…"],
    ["masks a secret that overlaps an added one", "a correct-horse-shoe b", "a (secret) b"],
    ["keeps a short value", "root is correct...", "root is correct..."],
  ])("%s", (_, text, expected) => {
    const { conceal } = redactorWith("horse-shoe");
    // The index must take up secrets that are registered after its first use.
    conceal("...");
    registerSecrets(["correct-horse", "root"]);
    expect(conceal(text)).toBe(expected);
  });

  test("indexes thousands of secrets once for all redactors", () => {
    const secrets = Array.from({ length: 2000 }, (_, index) => `Token/${index}/of-a-host`);
    registerSecrets(secrets);
    for (const secret of secrets)
      expect(createRedactor().conceal(`a ${secret}\nb...`)).toBe("a (secret)\nb...");
  });
});

test("reports a secret that is too short to be masked", () => {
  expect(redactorWith("hunter2", "").hasShortSecret()).toBe(false);
  const { conceal, hasShortSecret: hasShort } = redactorWith("abc");
  expect(hasShort()).toBe(true);
  expect(conceal("abc")).toBe("abc");
});

test.each([
  ["APP_ENV=production\nDB_PASSWORD=Canary-1234\n", "Canary-1234"],
  ["env: production\napi_token: 'Canary 1234'\n", "Canary 1234"],
  ['{"env":"production","private_key":"BEGIN\\nCanary+1234\\nEND"}', "Canary+1234"],
])("masks a credential in the sensitive document %j, but not its other values", (document, credential) => {
  const redactor = createRedactor();
  redactor.add(document);
  expect(redactor.conceal(`production rejects ${credential}`)).toBe("production rejects (secret)");
});

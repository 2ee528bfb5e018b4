import { describe, expect, test } from "vitest";
import { createOutputMasker } from "./secrets.ts";

const none = { sensitive: null, secret_environment: null, stdin: null };
const secret = { ...none, secret_environment: { TOKEN: "s3cr3t-token" } };

describe("createOutputMasker", () => {
  test.each<[string, string]>([
    ["in plain text", "curl: s3cr3t-token refused by s3cr3t-token"],
    // printf %s s3cr3t-token | base64
    ["as base64", "Authorization: czNjcjN0LXRva2Vu"],
    // printf %s s3cr3t-token: | base64
    ["at the start of a longer base64 string", "czNjcjN0LXRva2VuOg=="],
  ])("hides a secret %s", (_, output) => {
    expect(createOutputMasker(secret)(output)).not.toMatch(/s3cr3t|czNjcjN0/);
    expect(createOutputMasker(secret)(output)).toContain("(secret)");
  });

  test("hides shell-quoted, JSON and hexadecimal forms of a secret, and a secret that is part of the placeholder", () => {
    const mask = createOutputMasker({ ...none, secret_environment: { A: `it's "x" y`, B: "secret" } });
    // set -x; jq -n 'env'; printf %q; od -tx1
    for (const text of [
      `+ : 'it'"'"'s "x" y'`,
      `{"A":"it's \\"x\\" y"}`,
      String.raw`it\'s\ \"x\"\ y`,
      "69742773202278222079",
    ])
      expect(mask(text)).not.toMatch(/it.{0,6}s|x.{0,4}y|697427/);
    expect(mask("a secret")).toBe("a (secret)");
  });

  test("hides each line of stdin and of a multi-line secret", () => {
    const mask = createOutputMasker({
      ...none,
      stdin: "user\npassw0rd\n",
      secret_environment: { KEY: "begin\nmiddle\n" },
    });
    expect(mask("for user: passw0rd is wrong; middle")).toBe("for (secret): (secret) is wrong; (secret)");
  });

  test("hides all output if a secret is too short to mask or the command is sensitive", () => {
    expect(createOutputMasker({ ...none, secret_environment: { PIN: "123" } })("1234")).not.toContain("1234");
    expect(createOutputMasker({ ...none, sensitive: true })("output")).not.toContain("output");
    expect(createOutputMasker({ ...none, sensitive: true })("")).toBe("");
  });

  test("leaves output without secrets unchanged", () => {
    expect(createOutputMasker(none)("a\nb")).toBe("a\nb");
    expect(createOutputMasker({ ...none, secret_environment: { EMPTY: "" } })("a")).toBe("a");
  });
});

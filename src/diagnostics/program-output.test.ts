import { inspect } from "node:util";
import { beforeEach, expect, test } from "vitest";
import { clearSecretRegistry, registerSecrets } from "../values/secrets/secret-registry.ts";
import { errorDiagnostic, revealDetail } from "./diagnostic.ts";
import { addOutputSecrets, hiddenLines, markOutput, maskOutput } from "./program-output.ts";
import { createRedactor } from "./redactor.ts";
import { UnmaskedDetail } from "./unmasked-detail.ts";

beforeEach(clearSecretRegistry);

const shown = (message: string, texts: readonly string[] = [], publicText = "") =>
  maskOutput(message, () => ({ texts, publicText }), createRedactor("***")).replaceAll(
    "(sensitive value)",
    "***",
  );

test.each([
  ["the start of a secret", "Kx7-pQ2mZ/91fLw", 'near "Kx7-pQ2mZ"', 'near "***"'],
  ["a part between delimiters", "alpha:swordfish:omega", "unknown host swordfish", "unknown host ***"],
  ["a short value", "user deploy\npassword letme\n", "bad value letme on line 2", "bad value *** on line 2"],
  ["a short word with a digit", "hunter2 is the word\n", "hunter2: not found", "***: not found"],
  [
    "a hash made on the host",
    "swordfish",
    "stored 5f4dcc3b5aa765d61d8327deb882cf99 twice",
    "stored *** twice",
  ],
  [
    "nothing in a misspelled name",
    "lisen 80;\nkey s3cr3t;\n",
    'unknown directive "lisen"',
    'unknown directive "lisen"',
  ],
])("masks %s", (_, secret, output, expected) => {
  expect(shown(markOutput(output), [secret])).toBe(expected);
});

test("keeps the parts of a private text that are public anyway", () => {
  const output = markOutput("error in /etc/nginx/site.conf:3");
  expect(shown(output, ["include /etc/nginx/mime.types;"], "/etc/nginx/site.conf")).toBe(output);
});

test("masks a fragment of another step's secret, but not its ordinary words", () => {
  registerSecrets(["Kx7pQ2mZ91fLw", "postgres://database.example.com"]);
  expect(shown(markOutput("postgres rejected 7pQ2mZ91"))).toBe("postgres rejected ***");
});

test("hides only the lines that contain a secret that is too short to mask", () => {
  const output = markOutput("checking\n  PIN 731 is wrong\n  731\nno attempts left");
  expect(shown(output, ["731"])).toBe(`checking\n  ${hiddenLines}\nno attempts left`);
});

test("hides every line of an output whose secrets are unknown, but not the message around it", () => {
  const message = `The check failed:\n  ${markOutput("one")}\n  ${markOutput("two")}\nCorrect it.`;
  addOutputSecrets(message, undefined);
  expect(shown(message)).toBe(`The check failed:\n  ${hiddenLines}\nCorrect it.`);
});

test("masks all of a known secret of which a private file contains only a part", () => {
  const message = markOutput("rejected ab-swordfish");
  addOutputSecrets(message, { texts: ["key swordfish"], publicText: "" });
  expect(shown(message)).toBe("rejected ab-***");
  const redactor = createRedactor();
  redactor.add("ab-swordfish");
  expect(maskOutput(message, () => ({ texts: [], publicText: "" }), redactor)).toBe(
    "rejected (sensitive value)",
  );
});

test("leaves the sentences of a message alone", () => {
  const message = `The validation failed:\n${markOutput("no validation")}`;
  expect(shown(message, ["# validation of the site"])).toBe("The validation failed:\nno ***");
});

test("an unmasked detail can be revealed, but not serialised", () => {
  const unmasked = new UnmaskedDetail("pw ***", "pw $&canary");
  const diagnostic = { ...errorDiagnostic("code", "Summary", "pw ***\nAdvice."), unmasked };
  expect(revealDetail(diagnostic).detail).toBe("pw $&canary\nAdvice.");
  const copies = [JSON.stringify(diagnostic), inspect([diagnostic, structuredClone(diagnostic)], true, 9)];
  expect(copies.join()).not.toContain("canary");
});

import { afterEach, expect, test } from "vitest";
import { clearSecretRegistry, registerSecrets } from "../../values/secrets/secret-registry.ts";
import { extractProgressLine } from "./progress-line.ts";
import { createSecretMasker } from "./secret-masker.ts";

afterEach(clearSecretRegistry);

function extract(output: string, ...secrets: readonly string[]): string | undefined {
  const mask = createSecretMasker({}).createOutputMask(secrets, output);
  return mask && extractProgressLine(output, mask);
}

test.each([
  ["the last line that is not blank", "one\ntwo\n\n  \n", "two"],
  ["an unfinished line", "one\nContinue? ", "Continue?"],
  ["nothing for blank output", " \n", undefined],
  ["the last state of a progress bar", "start\n10%\r20%\r30%\r", "30%"],
  ["a line with a CRLF ending", "one\r\ntwo\r\n", "two"],
  ["a line without its colours and title", "\x1b]0;title\x07\x1b[1;31mred\x1b[0m\x1b[K\n\x1b[2", "red"],
  ["other control characters as symbols", "a\x1bcb\x08\u202ec\td\n", "a␛cb␈�c d"],
  ["an escaped GitHub command", "::error::forged\n", "| ::error::forged"],
  ["an escaped Azure command", "a ##vso[task.complete]\n", "a ##vso\\[task.complete]"],
  ["the start of a long line", `${"😀".repeat(200)}\n`, `${"😀".repeat(119)}…`],
])("shows %s", (_, output, expected) => {
  expect(extract(output)).toBe(expected);
});

const [token, key] = ["QZX7-WK42-JJ90", "QZX7\nWK42-JJ90\nZ"];

test.each([
  ["a token", token, `using ${token} now\n`],
  ["a coloured token", token, "using QZX7-\x1b[1mWK42\x1b[0m-JJ90 now\n"],
  ["a token at the length limit", token, `${".".repeat(110)}${token}\n`],
  ["a wrapped token", token, "using QZX7-\nWK42-\nJJ90 now\n"],
  ["a secret with several lines", key, `using ${key}\n`],
  ["such a secret on a terminal", key, `using ${key.replaceAll("\n", "\r\n")}\r\n`],
  ["one line of such a secret", key, "using WK42-JJ90 now\n"],
])("masks %s wherever the output is split", (_, secret, output) => {
  for (let end = 1; end <= output.length; end++) {
    const line = extract(output.slice(0, end), secret) ?? "";
    // A single character cannot be recognised as the start of a secret.
    expect(line.replace(/(?<=[ .])[QW]$/, ""), output.slice(0, end)).not.toMatch(/[QZXWKJ]/);
  }
});

test("keeps the text around a secret, and later lines", () => {
  expect(extract(`using ${token} now\n`, token)).toBe("using (sensitive value) now");
  expect(extract(`${token}\nread the FAQ\n`, token)).toBe("read the FAQ");
});

test.each(["Migrating the database", "Migrating the database\r\n"])(
  "shows %j although it ends like the start of a secret",
  (output) => {
    expect(extract(output, "every-secret", "b-secret")).toBe("Migrating the database");
  },
);

test("masks a sensitive value that the step does not use", () => {
  registerSecrets([token]);
  expect(extract(`using ${token}\n`)).toBe("using (sensitive value)");
});

test("shows nothing if a secret is too short to be masked", () => {
  expect(extract("working\n", "abc")).toBeUndefined();
});

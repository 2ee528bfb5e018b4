/**
 * Tests switching between `content` and `secret_content`. If the bytes are the same, the host is not changed and no
 * handler runs.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { applyText } from "../compiler/apply.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-same-secrets-"));
  return () => rmSync(directory, { recursive: true });
});

const path = (name: string): string => join(directory, name);

/** Applies a file step with the given settings, and returns whether its handler ran. */
async function apply(body: string): Promise<boolean> {
  rmSync(path("ran"), { force: true });
  const text = `circuit "c" {
  hosts = { h = "h" }
  ssh {
    transport = "local"
  }
  step "s" {
    file {
      path = "${path("file")}"
      mode = "0600"
      ${body}
    }
    notify = [handler.h]
  }
  handler "h" {
    command {
      run = "echo >${path("ran")}"
    }
  }
}
`;
  await applyText(text, path("terraform.tfstate"));
  return existsSync(path("ran"));
}

const secret = (text: string): string => `secret_content = "${text}"`;
const content = (text: string): string => `content = "${text}"`;
const base64 = (text: string): string => `content_base64 = "${Buffer.from(text).toString("base64")}"`;

const encodedSecret = (text: string): string =>
  `secret_content = "${Buffer.from(text).toString("base64")}\\n"\nsecret_encoding = "base64"`;

test.each<[string, string, string, boolean]>([
  ["content to an identical secret", content("x"), secret("x"), false],
  ["base64 to an identical secret", base64("x"), secret("x"), false],
  ["a secret to identical content", secret("x"), content("x"), false],
  ["a secret to identical base64", secret("x"), base64("x"), false],
  ["an encoded secret to the same one", encodedSecret("x"), encodedSecret("x"), false],
  ["an encoded secret to a different one", encodedSecret("x"), encodedSecret("y"), true],
  ["base64 to an identical encoded secret", base64("x"), encodedSecret("x"), false],
  ["an encoded secret to identical base64", encodedSecret("x"), base64("x"), false],
  ["a secret to an identical encoded secret", secret("x"), encodedSecret("x"), false],
  ["an encoded secret to an identical secret", encodedSecret("x"), secret("x"), false],
  ["content to a different secret", content("x"), secret("y"), true],
  ["a secret to different content", secret("x"), content("y"), true],
  ["a secret to a different secret", secret("x"), secret("y"), true],
  ["a secret to the same secret", secret("x"), secret("x"), false],
])("runs the handler only if the bytes change: %s", async (_, before, after, runs) => {
  expect(await apply(before)).toBe(true);
  expect(await apply(after)).toBe(runs);
  expect(readFileSync(path("file"), "utf8")).toBe(/y|eQ/.test(after.split("=")[1]!) ? "y" : "x");
  // The state must now reflect the last apply.
  expect(await apply(after)).toBe(false);
  writeFileSync(path("file"), "by hand");
  expect(await apply(after)).toBe(true);
});

test.each([
  ["content", content("x"), secret("x")],
  ["a secret", secret("x"), content("x")],
])(
  "reverts a manual edit to %s while switching between content and secret_content",
  async (_, before, after) => {
    await apply(before);
    writeFileSync(path("file"), "by hand");
    expect(await apply(after)).toBe(true);
    expect(readFileSync(path("file"), "utf8")).toBe("x");
  },
);

const asBase64 = `${secret("eA==")}\nsecret_encoding = "base64"`;

test.each([
  ["a secret that becomes encoded", secret("eA=="), asBase64, "x"],
  ["content that becomes an encoded secret", content("eA=="), asBase64, "x"],
  ["a secret that is no longer encoded", asBase64, secret("eA=="), "eA=="],
  ["an encoded secret that becomes content", asBase64, content("eA=="), "eA=="],
])("rewrites the file if only the meaning of the text changes: %s", async (_, before, after, expected) => {
  await apply(before);
  expect(await apply(after)).toBe(true);
  expect(readFileSync(path("file"), "utf8")).toBe(expected);
  expect(await apply(after)).toBe(false);
});

import { expect, test } from "vitest";
import { mask } from "./program-output.ts";
import { createRedactor } from "./redactor.ts";
import { StreamMasker } from "./stream-masker.ts";

const token = "hünter2-Qx7-hunter2";
const document = "ab\ncd\nef\ngh";

function createMasker(): StreamMasker {
  const redactor = createRedactor(mask);
  for (const secret of [token, document]) redactor.add(secret);
  return new StreamMasker(redactor, { texts: [], publicText: "" });
}

function maskInChunks(text: string, size: number): string {
  const masker = createMasker();
  const bytes = Buffer.from(text);
  let shown = "";
  for (let at = 0; at < bytes.length; at += size) shown += masker.write(bytes.subarray(at, at + size));
  return shown + masker.end();
}

test.each([
  ["a secret", `one ${token} two\nthree`, `one ${mask} two\nthree\n`],
  ["a secret with short lines", `one\n${document}\ntwo\n`, `one\n${mask}\ntwo\n`],
  ["a wrapped secret", "is hünter2-\n  Qx7-hu\n  nter2.\n", `is ${mask}.\n`],
  ["a coloured secret", "hünter2-\x1b[31mQx7\x1b[0m-hunter2\n", `${mask}\n`],
  ["an encoded secret", `${Buffer.from(token).toString("hex")}\n`, `${mask}\n`],
  ["a secret that is cut off", "one\ntwo hünter2-Q", `one\ntwo ${mask}\n`],
  ["the password of a URL", "https://me:unknown@example.com\n", `https://me:${mask}@example.com\n`],
  ["nothing else", "ab\ncd\nother\n\n", "ab\ncd\nother\n\n"],
])("masks %s in chunks of any size", (_, text, expected) => {
  for (let size = 1; size <= text.length; size++) expect(maskInChunks(text, size), `${size}`).toBe(expected);
});

test("releases a line at once unless a secret may continue after it", () => {
  const masker = createMasker();
  expect(masker.write(Buffer.from(`finish\nwith ${token}\nun`))).toBe(`finish\nwith ${mask}\n`);
  expect(masker.write(Buffer.from("til\nab\n"))).toBe("until\n");
  expect(masker.write(Buffer.from("no\n"))).toBe("ab\nno\n");
});

test("breaks a line that does not end, but never within a secret", () => {
  const lines = maskInChunks(`${token}.`.repeat(20_000), 30_011).split("\n");
  expect(lines.every(({ length }) => length < 100_000)).toBe(true);
  expect(lines.join("") === `${mask}.`.repeat(20_000)).toBe(true);
});

import { expect, test } from "vitest";
import { joinLines, splitLines } from "./lines.ts";

test("splits at LF and CRLF, and keeps any other carriage return in the text", () => {
  expect(splitLines(Buffer.from("\ufeffé\r\n\n\r\na\rb\n\ufffd\r"))).toEqual([
    { text: "\ufeffé", end: "\r\n" },
    { text: "", end: "\n" },
    { text: "", end: "\r\n" },
    { text: "a\rb", end: "\n" },
    { text: "\ufffd\r", end: "" },
  ]);
});

test("decodes the other lines of a file that has invalid UTF-8, and keeps all its bytes", () => {
  const invalid = Buffer.from([0x61, 0xc3]);
  const content = Buffer.concat([Buffer.from("é\n"), invalid, Buffer.from("\r\nü")]);
  const lines = splitLines(content);
  expect(lines).toEqual([
    { text: "é", end: "\n" },
    { text: "a\ufffd", end: "\r\n", bytes: invalid },
    { text: "ü", end: "" },
  ]);
  expect(joinLines(lines)).toEqual(content);
});

test("splits a long file with multi-byte characters only at its line endings", () => {
  const texts = Array.from({ length: 700 }, (_, length) => "é".repeat(length));
  const content = Buffer.from(texts.map((text) => `${text}\r\n`).join(""));
  expect(splitLines(content)).toEqual(texts.map((text) => ({ text, end: "\r\n" })));
});

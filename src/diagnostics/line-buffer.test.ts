import { expect, test } from "vitest";
import { finishLine, LineBuffer, maxLineLength } from "./line-buffer.ts";

function readLines(bytes: Buffer, size: number): string {
  const buffer = new LineBuffer();
  let lines = "";
  for (let at = 0; at < bytes.length; at += size) {
    buffer.write(bytes.subarray(at, at + size));
    lines += finishLine(buffer.take(buffer.findBreak(1)));
  }
  buffer.end();
  return lines + finishLine(buffer.text);
}

test("returns the same lines for chunks of any size", () => {
  const bytes = Buffer.from("é\n\n😀 two\nthree€").subarray(0, -1);
  for (let size = 1; size <= bytes.length; size++)
    expect(readLines(bytes, size)).toBe("é\n\n😀 two\nthree\ufffd\n");
});

test.each([
  ["x", [maxLineLength - 1, 1, 0]],
  ["😀", [maxLineLength - 2, 2, 0]],
])("breaks a long line of %s between characters, and adds no empty line", (character, lengths) => {
  const line = Buffer.from(character.repeat(maxLineLength / character.length));
  const lines = readLines(Buffer.concat([line, Buffer.from("\n")]), line.length).split("\n");
  expect(lines.map(({ length }) => length)).toEqual(lengths);
});

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createMarkReader } from "./output-marker-reader.ts";

const token = "conn3x-0011aabb";

/**
 * Feeds `stream` to a mark reader in chunks of the given lengths, followed by the remainder, and returns the result.
 */
function read(stream: Buffer, pieces: readonly number[]): { marks: [string, string][]; rest: string } {
  const marks: [string, string][] = [];
  const reader = createMarkReader(token, (content, label) => marks.push([content.toString("latin1"), label]));
  let at = 0;
  for (const length of pieces) {
    reader.push(stream.subarray(at, at + length));
    at += length;
  }
  reader.push(stream.subarray(at));
  return { marks, rest: reader.rest().toString("latin1") };
}

describe("createMarkReader", () => {
  it("returns the exact bytes before each mark, with or without a final newline", () => {
    const stream = Buffer.from(
      `${token}-b1\na\0b${token}-e1-0\n${token}-b2\nx\n\n${token}-e2-3\nlate`,
      "latin1",
    );
    expect(read(stream, [])).toEqual({
      marks: [
        ["", "-b1"],
        ["a\0b", "-e1-0"],
        ["", "-b2"],
        ["x\n\n", "-e2-3"],
      ],
      rest: "late",
    });
  });

  it("removes a terminal's carriage return from the label but not from the content", () => {
    expect(read(Buffer.from(`a\r\n${token}\r\n`), [])).toEqual({ marks: [["a\r\n", ""]], rest: "" });
  });

  it("treats a partial match of the token as content", () => {
    expect(read(Buffer.from("conn3x-0011aab!"), [7, 7])).toEqual({ marks: [], rest: "conn3x-0011aab!" });
  });

  it("returns the same marks regardless of chunk boundaries", async () => {
    const content = fc.oneof(
      fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from(bytes).toString("latin1")),
      fc.constantFrom("conn3x-", "conn3x-0011aab", "\n", "conn3x-conn3x-0011", ""),
    );
    await fc.assert(
      fc.property(fc.array(content, { maxLength: 6 }), fc.array(fc.nat({ max: 20 })), (contents, pieces) => {
        const stream = contents.map((text, i) => `${text}${token}-e${i}-0\n`).join("");
        expect(read(Buffer.from(stream, "latin1"), pieces)).toEqual({
          marks: contents.map((text, i) => [text, `-e${i}-0`]),
          rest: "",
        });
      }),
    );
  });
});

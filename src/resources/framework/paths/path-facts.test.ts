import { describe, expect, test } from "vitest";
import { ResponseError } from "../fact-query.ts";
import { parsePaths } from "./path-facts.ts";

/** The output of `printf abc | sha256sum`. */
const abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
/** The output of `sha256sum </dev/null`. */
const empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

describe("parsePaths", () => {
  test.each([
    ["an empty response", ""],
    ["an unknown file type", "what\n"],
    ["a missing stat line", "f\n"],
    ["a malformed stat line", "f\n-rw-r--r-- root\nroot\nroot\n"],
    ["a missing hash", "f\n644 0 0 3 1\nroot\nroot\n"],
    ["extra lines", `f\n644 0 0 3 1\nroot\nroot\n${abc}\nmore\n`],
  ])("rejects %s", (_, response) => {
    expect(() => parsePaths(Buffer.from(response), [["/a", true]], true)).toThrow(ResponseError);
  });

  test("accepts a group name that contains a space", () => {
    const response = Buffer.from(`f\n4755 1000 1001 0 2\nUNKNOWN\ndomain users\n${empty}\n`);
    expect(parsePaths(response, [["/a", true]], true)[0]).toMatchObject({
      facts: { mode: 0o4755, uid: 1000, gid: 1001, names: 2, owner: "UNKNOWN", group: "domain users" },
    });
  });
});

test("shares the results of identical responses only if the paths are also the same", () => {
  const parse = (path: string, response = "@/real\na\n") =>
    parsePaths(Buffer.from(response), [[path, false]], false);
  expect(parse("/a")).toBe(parse("/a"));
  expect(parse("/b")).not.toEqual(parse("/a"));
  expect(parse("/a", "u\n")).toMatchObject([{ state: "unreadable" }]);
});

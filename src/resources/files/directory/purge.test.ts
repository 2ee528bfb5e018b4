import { expect, test } from "vitest";
import { ResponseError } from "../../framework/fact-query.ts";
import { parseNames, warnAboutPurge } from "./entries-to-fix-or-purge.ts";

test("escapes newlines and control characters in the file names of the warning", () => {
  const extra = ["plain", "two\nlines", "\u001b[2J"];
  const [warning] = warnAboutPurge({ path: "/srv", extra: [] }, extra);
  expect(warning?.detail.split("\n").slice(1, -1)).toEqual(["  plain", '  "two\\nlines"', '  "\\u001b[2J"']);
});

test("truncates a long list of names and reports how many were omitted", () => {
  const names = Array.from({ length: 1200 }, (_, i) => `./${String(1199 - i).padStart(4, "0")}\0`).join("");
  const reported = parseNames(Buffer.from(names));
  expect(reported).toHaveLength(1001);
  expect([reported[0], reported[999], reported[1000]]).toEqual(["0000", "0999", "(and 200 more)"]);
});

test.each(["x\0", "./x", "./x\0./y"])("rejects the malformed listing %j", (listing) => {
  expect(() => parseNames(Buffer.from(listing))).toThrow(ResponseError);
});

import { expect, test } from "vitest";
import { splitPatterns, validateLimit } from "../../select/selection-options.ts";
import { isHostSelected, matchesGlob, matchesHost, patternSyntaxHint } from "./host-pattern.ts";

test.each([
  ["web*", "web1", true],
  ["web*", "web", true],
  ["web?", "web", false],
  ["web?", "web1", true],
  ["web", "web1", false],
  ["*.example.org", "a.example.org", true],
  ["*.example.org", "a-example.org", false],
  ["a+b", "aab", false],
  ["web[1-3]", "web2", true],
  ["web[1-3]", "web4", false],
  ["web[!1-3]", "web4", true],
  ["web[13]", "web3", true],
  ["web[3-1]", "web2", false],
  ["web[1:3]", "web1", false],
  ["web[10-12]", "web1", false],
  ["web[8-12]", "web2", false],
  ["web[!10-12]", "web5", false],
  ["web1[0-2]", "web11", true],
  ["web[1-35-7]", "web6", true],
  ["web[]", "web[]", true],
  ["a[^b]c", "a^c", true],
])("matching pattern %s against host %s returns %s", (pattern, name, expected) => {
  expect(matchesGlob(pattern, name)).toBe(expected);
});

test.each([
  ["web1,db1", ["web1", "db1"]],
  ["web,db1", ["web1", "web2", "db1"]],
  ["all,!web1", ["web2", "db1"]],
  ["!web", ["db1"]],
  ["! web1,!db*", ["web2"]],
  ["!all", []],
  ["web1,db*,&web", ["web1"]],
  ["&web,&*2", ["web2"]],
])("the limit %s selects %j", (limit, expected) => {
  const patterns = splitPatterns([limit]);
  const selected = ["web1", "web2", "db1"].filter((host) =>
    isHostSelected(patterns, host, [host.slice(0, -1)]),
  );
  expect(selected).toEqual(expected);
});

test("splits comma-separated patterns, with or without spaces", () => {
  expect(splitPatterns(["web1, db*", "mail"])).toEqual(["web1", "db*", "mail"]);
});

test.each(["", " ", "web1,", ",web1", "web1,,db1", "!", "web1,& "])(
  "rejects the limit %j because it contains an empty pattern",
  (text) => {
    expect(validateLimit(text)).toContain("must not contain an empty host pattern");
  },
);

test("accepts a limit that consists of names and patterns", () => {
  expect(validateLimit("web1, db*")).toBe(undefined);
});

test.each([
  ["{web1,web2}", true],
  ["web1:!web2", true],
  ["~web.*", true],
  ["!web1", false],
  ["web-1.example.org", false],
])("gives a syntax hint only for patterns in another tool's syntax (%s: %s)", (pattern, expected) => {
  expect(patternSyntaxHint(pattern) !== "").toBe(expected);
});

test.each([
  [[], "web1 web2 db1"],
  [["web*"], "web1 web2"],
  [["!web1"], "web2 db1"],
  [["web*", "!web1"], "web2"],
  [["!web1", "web*"], "web2"],
  [["*", "&web*", "&*1"], "web1"],
  [["web1", "db1"], "web1 db1"],
  [["!*"], ""],
])("the patterns %j select the hosts %j", (patterns, expected) => {
  expect(["web1", "web2", "db1"].filter((name) => isHostSelected(patterns, name)).join(" ")).toBe(expected);
});

test("ignores a leading ! or & when it matches a pattern against a host", () => {
  for (const pattern of ["web1", "!web1", "& web*"]) expect(matchesHost(pattern, "web1")).toBe(true);
  expect(matchesHost("!web2", "web1")).toBe(false);
});

import { expect, test } from "vitest";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { iniKind } from "./ini.ts";

const { edit, imported } = createEditTester(iniKind, { section: "s", key: "k", value: "v" });

test.each([
  ["other spacing is no change", "[s]\n  k   =v \n", {}, "unchanged"],
  ["spacing and comments stay", "[s]\n# k\n; k = 1\n\tk  = 2\n", {}, "[s]\n# k\n; k = 1\n\tk  = v\n"],
  ["another section does not count", "[DEFAULT]\nk=v\n[s]\n", {}, "[DEFAULT]\nk=v\n[s]\nk=v\n"],
  ["a header with blanks", "[ s ] # c\na = 1\n\n[t]\n", {}, "[ s ] # c\na = 1\nk = v\n\n[t]\n"],
  ["any character in a header's comment", "[s] # \u2028c\nk=v\n", {}, "unchanged"],
  ["below its default", "[s]\n  ;k = 0\ninclude=x\n", {}, "[s]\n  ;k = 0\nk=v\ninclude=x\n"],
  ["a new section", "a=1", {}, "a=1\n\n[s]\nk=v\n"],
  ["no section", "a=1\n[s]\nk=v\n", { section: null }, "a=1\nk=v\n[s]\nk=v\n"],
  ["a longer key is another", "[s]\nkk=v\n", {}, "[s]\nkk=v\nk=v\n"],
  ["a later line would win", "[s]\nk=v\n[t]\n[s]\nk=2\n", {}, "[s]\nk=v\n[t]\n[s]\n"],
  ["repeated keys", "[s]\nk=1\na=1\n", { value: null, values: ["", "2"] }, "[s]\nk=\nk=2\na=1\n"],
  ["a key alone", "[s]\n", { value: "", separator: "" }, "[s]\nk\n"],
  ["white space as separator", "k\t\t1\n", { section: null, separator: " " }, "k\t\tv\n"],
  ["an inline comment", "[s]\nk = 'a #b'\t# c\n", { inline_comments: true }, "[s]\nk = v\t# c\n"],
  ["any case", "[S]\nK=1\n", { ignore_case: true }, "[S]\nK=v\n"],
  ["continued by a backslash", "[s]\nk=1 \\\n  --b=2\na=1\n", {}, "[s]\nk=v\na=1\n"],
  ["continued by indentation", "[s]\nk = 1\n  two>=2\na = 1\n", {}, "[s]\nk = v\na = 1\n"],
  ["an indented key is no continuation", "[s]\nk = 1\n  a b = 1\n", {}, "[s]\nk = v\n  a b = 1\n"],
  ["a byte order mark", "\ufeff[s]\nk=1\n", {}, "\ufeff[s]\nk=v\n"],
  ["absent", "[s]\n;k=0\nk=1\nk=2\n", { state: "absent" }, "[s]\n;k=0\n"],
])("%s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

test("a value that would be read as a comment is refused", () =>
  expect(edit("", { value: "a #b", inline_comments: true })).toContain(
    "would not contain the configured value",
  ));

test("an import reads one value or several", () => {
  expect(imported("[s]\nk=1\n", "/f:[s]k")).toMatchObject({
    section: "s",
    key: "k",
    value: "1",
    values: null,
  });
  expect(imported("k=1\nk=2\n", "/f:k")).toMatchObject({ section: null, value: null, values: ["1", "2"] });
});

test("a value that would swallow the next line is warned of", () => {
  const warning = [{ severity: "warning", summary: "Value ends with a backslash" }];
  expect(iniKind.check!({ value: "a\\", values: null })).toMatchObject(warning);
  expect(iniKind.check!({ value: null, values: ["a", "b\\"] })).toMatchObject(warning);
  expect(iniKind.check!({ value: "a\\b", values: null })).toEqual([]);
});

import { describe, expect, test } from "vitest";
import type { Plain } from "../../../values/plain-data.ts";
import { Unknown } from "../../../values/value.ts";
import { toObjectRequest } from "../../framework/hook-requests.ts";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { jsonValueKind, tomlValueKind, yamlValueKind } from "./structured.ts";

/**
 * A test case for one edit. If `value` is undefined, the key is removed. If `after` is a regular expression, it matches
 * the expected error.
 */
type EditCase = readonly [before: string, key: string, value: Plain | undefined, after: string | RegExp];

const json: readonly EditCase[] = [
  [
    '{\n\t"a": 1.0, // c\n\t"b": 9007199254740993 /* d */\n}',
    "c",
    [1],
    '{\n\t"a": 1.0, // c\n\t"b": 9007199254740993, /* d */\n\t"c": [\n\t\t1\n\t]\n}',
  ],
  ['{"a":9007199254740992}', "a", 9007199254740993n, '{"a":9007199254740993}'],
  ['{"a":{"y":1,"x":2.0}}', "a", { x: 2, y: 1 }, "unchanged"],
  ['{"a":"80"}', "a", 80, '{"a":80}'],
  ['{"a":[{"b":1}]}', "a/0/c.d", true, '{"a":[{"b":1, "c.d": true}]}'],
  ['\ufeff{\r\n  "a": 1,\r\n}\r\n', "b", 2, '\ufeff{\r\n  "a": 1,\r\n  "b": 2,\r\n}\r\n'],
  ['{\n  "a": 1, // c, d\n  "b": 2\n}', "b", undefined, '{\n  "a": 1 // c, d\n}'],
  ['{"a": 1, "b": 2}', "a", undefined, '{"b": 2}'],
  ['{"a": 1, "b": 2, "a": 3}', "a", undefined, '{"b": 2}'],
  ['{"a": 1, "b": 2, "a": 3}', "a", 4, '{"b": 2, "a": 4}'],
  ['{"a":1}', "__proto__/b", 1, '{"a":1, "__proto__": {"b": 1}}'],
  [
    '{\n"secret" 1}',
    "a",
    1,
    /^On the host, \/f is not valid JSON \(line 2\)\. Fix the syntax error first\.$/,
  ],
  ['{"a":1}', "a/b", 1, /key\[1\] because its parent is a scalar value/],
  ['{"a":[1,2]}', "a/0", undefined, /set the whole list/],
  [`${"[".repeat(200)}${"]".repeat(200)}`, "0", 1, /levels deep/],
];

/** Returns a YAML document in which each anchor uses the previous one 12 times. */
const nestAliases = (levels: number, wrap: (aliases: string) => string): string =>
  Array.from({ length: levels }, (_, i) => `a${i + 1}: &a${i + 1} ${wrap(`*a${i}, `.repeat(12))}\n`).reduce(
    (text, line) => text + line,
    "a0: &a0 {x: 1}\n",
  );
const compose = nestAliases(3, (aliases) => `[${aliases}]`);

const yaml: readonly EditCase[] = [
  ["# c\na:    1   # d\nb: 'x'\nm: 0755\n", "a", "no", "# c\na:    \"no\"   # d\nb: 'x'\nm: 0755\n"],
  ["a:\n    b: 1 # c\n\n# d\ne:\n- 1\n", "a/m", "0755", 'a:\n    b: 1 # c\n    m: "0755"\n\n# d\ne:\n- 1\n'],
  ["#cloud-config\n", "a/b", 1, "#cloud-config\na:\n  b: 1\n"],
  // Without the escapes, PyYAML would parse the first case as { a: "x", admin: true }.
  ["a: 1\n", "a", "x\u2028admin:\u2028 true", 'a: "x\\u2028admin:\\u2028 true"\n'],
  ["a: 1\n", "b\u2029c", ["\x85\x7f", "="], 'a: 1\n"b\\u2029c":\n  - "\\u0085\\u007f"\n  - "="\n'],
  ["a: !!omap\n- b: 1\n", "a/b", 2, /inside !!omap/],
  ["---\n", "a", 1, "---\na: 1\n"],
  ["a: # c\nb: 1\n", "a/x", 1, "a: # c\n  x: 1\nb: 1\n"],
  ["a: # c\n- 1\n# d\nb: 1\n", "a", [2, 3], "a: # c\n  - 2\n  - 3\n# d\nb: 1\n"],
  ["a: [1] # c\n", "a", ["x,y"], 'a: ["x,y"] # c\n'],
  ["a: |\n  one\n\nb: 1\n", "a", "x\ny\n", 'a: "x\\ny\\n"\n\nb: 1\n'],
  ["a:\n  # c\n  x: 1\n  y: 2\n", "a", { x: 2 }, "a:\n  # c\n  x: 2\n"],
  ["- a: 1\n  b: 2\n", "0/a", undefined, "- b: 2\n"],
  ["a:\n  b: 1\nc: !secret x\n", "a/b", undefined, "a:\n  {}\nc: !secret x\n"],
  ["a: &d\n  x: 1\nb:\n  <<: *d\n", "b/x", 2, "a: &d\n  x: 1\nb:\n  <<: *d\n  x: 2\n"],
  ["a: &d\n  x: 1\nb: *d\n", "a/x", 2, /would also change other keys/],
  ["a: &d\n  x: 1\nb: *d\n", "b/x", 2, /through a YAML alias/],
  ["a: !secret x # c\n", "a", "plain", "a: plain # c\n"],
  ["a: !secret x\n", "a", "x", "a: x\n"],
  ["a: !!str 5\n", "a", 6, "a: 6\n"],
  ["a: !t &n x\nb: &m !t y\n", "a", 1, "a: &n 1\nb: &m !t y\n"],
  ["a: &m !t y\n", "a", 1, "a: &m 1\n"],
  ["a: [!t x, !t y]\n", "a/1", 1, "a: [!t x, 1]\n"],
  ["a:\n- !t\n  b: 1\n", "a/0", 1, "a:\n- 1\n"],
  ["a: {b: !t x}\n", "a/b", 1, "a: {b: 1}\n"],
  ["a: !Join [x, y]\n", "a", "z", "a: z\n"],
  ["a: !vault |\n  x\nb: 1\n", "a", "z", "a: z\nb: 1\n"],
  ["a: !reset\nb: 1\n", "a", "z", "a: z\nb: 1\n"],
  ["a: !t\n  b: 1\n", "a/b", 2, "a: !t\n  b: 2\n"],
  ["a: 1\n", "a", [1e-7, 1.5e-7], "a:\n  - 1.0e-7\n  - 1.5e-7\n"],
  [compose, "z", 1, `${compose}z: 1\n`],
  [nestAliases(12, (aliases) => `[${aliases}]`), "z", 1, /too large/],
  [nestAliases(12, (aliases) => `{<<: [${aliases}]}`), "z", 1, /too large/],
  ["m: 1\na: 1\nm: 1\n", "a", undefined, "m: 1\nm: 1\n"],
  ["a: {b: 1}\na: {c: 1}\n", "a/b", 1, /more than once/],
  ["a: *d\n", "b", 1, /undefined/],
  ["a: &d [*d]\n", "b", 1, /circular/],
  ["a: 1\n---\na: 2\n", "a", 3, /multiple YAML documents/],
];

const toml: readonly EditCase[] = [
  ["# c\n[t]\n  a = 0x10 # d\n\n[u]\n", "t/b", "x", '# c\n[t]\n  a = 0x10 # d\n  b = "x"\n\n[u]\n'],
  ["a = 0.5 # c\n", "a", 1, "a = 1.0 # c\n"],
  ["a = 2020-01-01\n", "a", "2021-02-03", "a = 2021-02-03\n"],
  ["[t]\n", "a", 1, "a = 1\n\n[t]\n"],
  ["[p]\n", "p/io.cri/x", true, '[p]\n\n[p."io.cri"]\nx = true\n'],
  ["a.b = 1\n", "a/c", 2, "a.b = 1\na.c = 2\n"],
  ["a = { b = 1 }\n", "a/c", [1], "a = { b = 1, c = [1] }\n"],
  ["[[r]]\nn = 1\n[[r]]\nn = 2\n", "r/0/d/i", 1, "[[r]]\nn = 1\nd.i = 1\n[[r]]\nn = 2\n"],
  ["[t]\na = 1\n[u]\n[t.v]\nb = 1\n", "t", undefined, "[u]\n"],
  ["[[r]]\n[r.d]\nn = 1\n[[r]]\n[u]\n", "r", undefined, "[u]\n"],
  ["", "a", [null], /does not support null/],
  ["a = 1\na = 2\n", "a", 1, /not valid TOML \(line 2\)/],
];

describe.each([
  ["JSON", jsonValueKind, json],
  ["YAML", yamlValueKind, yaml],
  ["TOML", tomlValueKind, toml],
] as const)("%s", (_, kind, rows) => {
  const { edit, imported } = createEditTester(kind);
  const settings = (key: readonly string[], wanted: Plain | undefined) =>
    wanted === undefined ? { key, state: "absent" } : { key, value: wanted };

  test.each(rows)("edits %j at the key %s", (before, key, wanted, after) =>
    expect(edit(before, settings(key.split("/"), wanted))).toEqual(
      typeof after === "string" ? after : expect.stringMatching(after),
    ),
  );

  test("imports a key whose name contains an escaped dot", () =>
    expect(imported(edit("", { key: ["a", "b.c"], value: [1] }), "/f:a.b\\.c")).toMatchObject({
      key: ["a", "b.c"],
      value: [1],
    }));
});

test.each([
  ["a: 1\n---\na: 2\n", 0, "a: 3\n---\na: 2\n"],
  ["a: 1\n---\nb: 2\n...\n---\nc: 1\n", 1, "a: 1\n---\nb: 2\na: 3\n...\n---\nc: 1\n"],
  ["---\n---\n# c\n---\nb: 1\n", 1, "---\n---\n# c\na: 3\n---\nb: 1\n"],
  ["---\n---\nb: 1\n", 0, "---\na: 3\n---\nb: 1\n"],
  ["b: 1\n---", 1, "b: 1\n---\na: 3\n"],
  ["", 0, "a: 3\n"],
  ["b: 1\n", 1, expect.stringContaining("has no YAML document with the index 1")],
])("edits %j in the YAML document %i", (before, document, after) =>
  expect(createEditTester(yamlValueKind).edit(before, { key: ["a"], value: 3, document })).toEqual(after),
);

test("imports a value from the second YAML document", () =>
  expect(createEditTester(yamlValueKind).imported("a: 1\n---\na: 2\n", "/f:[1]a")).toMatchObject({
    key: ["a"],
    document: 1,
    value: 2,
  }));

test.each<[string, Plain, string]>([
  ["a known key", ["a", "b.c"], "a.b\\.c in /f"],
  ["a sensitive key", "(sensitive)", "(sensitive) in /f"],
  ["a key with an unknown name", ["a", new Unknown()], "a.(known after apply) in /f"],
])("formats the title for %s", (_, key, title) => {
  expect(jsonValueKind.display?.title?.(toObjectRequest(jsonValueKind, { path: "/f", key }))).toBe(title);
});

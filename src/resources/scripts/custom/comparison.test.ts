import { expect, test } from "vitest";
import { createComparison } from "./comparison.ts";
import { parsePath } from "./json-path.ts";

type Mode = "text" | "json" | "json_subset";

test.each<[Mode, string[], string, string]>([
  ["text", [], "on", "on\r\n\n"],
  ["text", [], "é\n", "e\u0301"],
  ["json", [], '{"a":1,"b":2}', '{ "b": 2.0,\n"a": 1 }'],
  ["json", ["meta.at"], '{"a":1}', '{"a":1,"meta":{"at":5}}'],
  ["json", ["meta.at"], '{"meta":{}}', '{"meta":{"at":5}}'],
  ["json", ["password"], '{"a":1,"password":"x"}', '{"a":1}'],
  ["json", ["[*].id"], '[{"n":1},{"n":2}]', '[{"n":1,"id":8},{"n":2,"id":9}]'],
  ["json", ['*["a.b"]'], '{"l":{"c":1}}', '{"l":{"a.b":0,"c":1}}'],
  ["json_subset", [], '{"a":[{"b":1}]}', '{"a":[{"b":1,"id":2}],"c":3}'],
])("in %s mode, ignoring %j, treats %j and %j as equal", (compare, ignore, wanted, present) => {
  expect(createComparison({ compare, ignore }).observed(wanted, present)).toBe(wanted);
});

test.each<[Mode, string[], string, string, string, string]>([
  ["text", [], "on", "on \n", "on ", "on"],
  ["json", [], "9007199254740993", "9007199254740992", "9007199254740992", "9007199254740993"],
  ["json", [], '{"a": 1}', "broken\n", "broken", '{"a": 1}'],
  ["json", [], '{"a":null}', "{}", "{}", '{"a":null}'],
  ["json", [], "{}", '{"__proto__":1}', '{"__proto__":1}', "{}"],
  ["json", ["n"], '{"a":1,"n":1}', '{"a":2,"n":7}', '{"a":2,"n":1}', '{"a":1,"n":7}'],
  [
    "json",
    ["[*].id"],
    '[{"n":1}]',
    '[{"n":1,"id":8},{"n":2,"id":9}]',
    '[{"n":1},{"n":2}]',
    '[{"id":8,"n":1}]',
  ],
  ["json_subset", [], '{"a":{"b":1}}', '{"a":{"b":2,"c":3}}', '{"a":{"b":2}}', '{"a":{"b":1,"c":3}}'],
  ["json_subset", [], "[1]", "[1,2]", "[1,2]", "[1]"],
])(
  "in %s mode, ignoring %j, reports a difference between %j and %j",
  (compare, ignore, wanted, present, observed, written) => {
    const comparison = createComparison({ compare, ignore });
    expect(comparison.observed(wanted, present)).toBe(observed);
    expect(comparison.written(wanted, present)).toBe(written);
  },
);

test.each(["", "a..b", "a.", "a[", "a[b]", "a b", 'a["\\q"]'])("rejects the invalid path %j", (text) => {
  expect(parsePath(text)).toBeUndefined();
});

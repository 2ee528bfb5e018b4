/** Compares `yaml_value` with PyYAML, which reads YAML 1.1, on the unquoted scalars that YAML 1.2 may read differently. */
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { yamlValueKind } from "../../../src/resources/edits/structured/structured.ts";
import { createEditTester } from "../../../src/resources/framework/text/testing/edits.ts";
import type { Plain } from "../../../src/values/plain-data.ts";

const spellings = [
  "52:54:00:12:34:56 52:54:00:ab:cd:ef 22:22 80:80 8080:22 1:30.5 -1:30 0:30",
  "yes No ON off y n true TRUE ~ null",
  "0755 007 08 0o17 0b101 0b_ 0x1F -0x1F 1_000 1_0.5 +1 0 12",
  "1e3 1.0e3 1.0e+3 1e-7 .5 -.5 1. 1.10 1.2.3",
  "2024-01-31 2024-1-3 2024-01-31T10:00:00Z = << text",
].flatMap((line) => line.split(" "));

const program = `import json, sys, yaml
def load(text):
    try: return json.loads(json.dumps(yaml.safe_load(text)))
    except Exception as error: return repr(error)
print(json.dumps([load(text) for text in json.load(sys.stdin)]))`;

/** Returns the data of each document, or an error message if it is invalid or has a type that JSON lacks. */
const loadWithPyYaml = (texts: readonly string[]): readonly ({ a: Plain } | string)[] =>
  JSON.parse(
    execFileSync("/usr/bin/python3", ["-c", program], { input: JSON.stringify(texts), encoding: "utf8" }),
  );

const { edit, imported } = createEditTester(yamlValueKind);

test.for(["a: %\n", "a:\n  - %\n", "a:\n  b: % # c\n  c: 1\n", "a: '%'\n", "a: !!str %\n"])(
  "rewrites %j exactly if PyYAML or YAML 1.2 reads another value than the declared one",
  (template) => {
    const texts = spellings.map((spelling) => template.replace("%", spelling));
    const cases = loadWithPyYaml(texts).flatMap((old, i) => {
      const [before, current] = [texts[i]!, parse(texts[i]!)];
      const agree = JSON.stringify(old) === JSON.stringify(current);
      return [current, old].flatMap(({ a: value = null }) =>
        value === null ? [] : [{ before, value, agree, after: edit(before, { key: ["a"], value }) }],
      );
    });
    const results = cases.map(({ before, after }) => (after === "unchanged" ? before : after));
    const loaded = loadWithPyYaml(results);
    for (const [i, { before, value, agree, after }] of cases.entries()) {
      expect.soft(after === "unchanged", before).toBe(agree);
      expect.soft([loaded[i], parse(results[i]!)], before).toEqual([{ a: value }, { a: value }]);
    }
  },
);

test("keeps the spelling of other values and of keys", () =>
  expect(edit("on:\n  a: no\n  b: 0755\n", { key: ["on", "a"], value: "no" })).toBe(
    'on:\n  a: "no"\n  b: 0755\n',
  ));

test("imports an ambiguous value as PyYAML reads it, and a date as a string", () =>
  expect(imported("a: [no, 0755, 2024-01-31]\n", "/f:a")).toMatchObject({
    value: [false, 493, "2024-01-31"],
  }));

/** Checks that a second apply of every editing kind changes nothing. `createEditTester` makes that assertion. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { PlainObject } from "../../values/plain-data.ts";
import { createEditTester } from "../framework/text/testing/edits.ts";
import { blockKind } from "./block/block.ts";
import { hostsEntryKind } from "./hosts_entry/hosts-entry.ts";
import { iniKind } from "./ini/ini.ts";
import { lineKind } from "./line/line.ts";
import { replaceKind } from "./replace/replace.ts";
import { jsonValueKind, tomlValueKind, yamlValueKind } from "./structured/structured.ts";

const oneOf = fc.constantFrom;
const state = oneOf("present", "present", "absent");

/** Generates files from the given lines and the markers of a block, with any style of line endings. */
const fileOf = (...lines: string[]) =>
  fc
    .tuple(
      fc.array(oneOf(...lines, "", "# BEGIN b", "# END b"), { maxLength: 6 }),
      oneOf("\n", "\r\n"),
      fc.boolean(),
    )
    .map(([chosen, end, isTerminated]) => chosen.join(end) + (isTerminated ? end : ""));

const text = fileOf("k=1", "k=2", "kk", "x", " k=1");
const regexp = oneOf("^k=(.*)", "(k)", "^(x)$");
const anchors = { insert_before: oneOf(null, "BOF", "^k"), insert_after: oneOf(null, "^x") };
const value = fc.record({
  key: fc.array(oneOf("a", "b", "0"), { minLength: 1, maxLength: 3 }),
  value: oneOf<PlainObject[string][]>(1, 1e-7, "x", "a\nb", [1], {}, { b: { a: true } }),
  state,
});

test.each<[string, Parameters<typeof createEditTester>[0], fc.Arbitrary<string>, fc.Arbitrary<PlainObject>]>([
  [
    "line",
    lineKind,
    text,
    fc.record({ line: oneOf("k=1", "y", ""), regexp: fc.option(regexp), state, ...anchors }),
  ],
  [
    "line with backrefs",
    lineKind,
    text,
    fc.record({ line: oneOf("k=\\1", "y\\1", "z"), regexp, backrefs: oneOf(true) }),
  ],
  [
    "replace",
    replaceKind,
    text,
    fc.record({ regexp, replacement: oneOf("", "k=3", "\\1\\1"), after: oneOf(null, "^x") }),
  ],
  [
    "block",
    blockKind,
    text,
    fc.record({
      name: oneOf("a", "b"),
      marker: oneOf("# {mark} {name}"),
      content: oneOf("", "x", "x\r\n\n"),
      state,
      ...anchors,
    }),
  ],
  [
    "ini",
    iniKind,
    fileOf("[s]", "[PHP]", "k=1", "k =", "  k=2", ";k=0", "a = b \\", "  more"),
    fc.record({ section: oneOf(null, "s"), key: oneOf("k", "a"), value: oneOf("", "1", "x,"), state }),
  ],
  [
    "hosts_entry",
    hostsEntryKind,
    fileOf("::1 localhost db", "10.0.0.1 db a", "10.0.0.2 DB # c", "10.0.0.1 a db"),
    fc.record({
      name: oneOf("db", "a"),
      addresses: oneOf(["10.0.0.1"], ["::2", "10.0.0.2"]),
      aliases: oneOf(null, [], ["b"]),
      state,
    }),
  ],
  ["json_value", jsonValueKind, oneOf("", '{"a": 1, "a": {"b": 2}}', '{\n  "a": [1],\n}', "[{}]"), value],
  ["yaml_value", yamlValueKind, fileOf("a:", "  b: !t x", "b: &n [1]", "0: *n", "  - 1"), value],
  ["toml_value", tomlValueKind, fileOf("[a]", "[[b]]", "b = 0.5", "a.b = 1", "0 = { a = 1 }"), value],
])("%s is idempotent", async (_, kind, files, settings) => {
  const { edit } = createEditTester(kind);
  let edits = 0;
  const property = fc.property(files, settings, (content, desired) => {
    if (!/^unchanged$|^On the host/.test(edit(content, desired))) edits++;
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
  expect(edits).toBeGreaterThan(20);
});

import { expect, test } from "vitest";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { hostsEntryKind } from "../hosts_entry/hosts-entry.ts";
import { iniKind } from "../ini/ini.ts";
import { lineKind } from "../line/line.ts";
import { jsonValueKind, tomlValueKind, yamlValueKind } from "../structured/structured.ts";
import { blockKind } from "./block.ts";

const editors = {
  block: createEditTester(blockKind, { name: "n", marker: "; {name} {mark}", content: "x" }),
  hosts: createEditTester(hostsEntryKind, { name: "db", addresses: ["10.0.0.1", "::2"] }),
  ini: createEditTester(iniKind, { section: "s", key: "k", value: "v" }),
  json: createEditTester(jsonValueKind, { key: ["k"], value: 2 }),
  line: createEditTester(lineKind, { line: "new", state: "present" }),
  toml: createEditTester(tomlValueKind, { key: ["s", "k"], value: 2 }),
  yaml: createEditTester(yamlValueKind, { key: ["s", "k"], value: 2 }),
};

/** Replaces `<` and `>` with the markers of a block. */
const mark = (text: string, template: string) =>
  text.replace(/[<>]/g, (sign) => template.replace("{mark}", sign === "<" ? "BEGIN" : "END"));

const templates = ["# {mark} b (managed by Conn3x)", "#-- BACKEND {mark} --"];

test.each([
  ["line", { insert_after: "^a" }, "<\na\nb\n>\nz\n", "<\na\nb\n>\nnew\nz\n"],
  ["line", { insert_before: "^b" }, "<\na\nb\n>\n", "new\n<\na\nb\n>\n"],
  ["line", { insert_after: "^a" }, "<\na\nb\n", "<\na\nnew\nb\n"],
  ["line", { insert_after: "^a" }, "BEGIN;\na\nEND;\n", "BEGIN;\na\nnew\nEND;\n"],
  ["block", { insert_after: "^a" }, "<\na\n>\nz\n", "<\na\n>\n; n BEGIN\nx\n; n END\nz\n"],
  ["hosts", {}, "<\n10.0.0.1 db\n>\n", "::2\tdb\n<\n10.0.0.1 db\n>\n"],
  ["ini", {}, "[s]\n<\na=1\n>", "[s]\n<\na=1\n>\nk=v\n"],
  ["ini", {}, "<\n[s]\n;k=1\n>\n[t]\n", "<\n[s]\n;k=1\n>\nk=v\n[t]\n"],
  ["ini", {}, "[s]\n<\na=1\n[t]\n>\n", "[s]\nk=v\n<\na=1\n[t]\n>\n"],
  ["toml", {}, "<\n[s]\na = 1\n>\n", "<\n[s]\na = 1\n>\nk = 2\n"],
  ["toml", {}, "[s]\n<\na = 1\n[t]\n>\n", "[s]\nk = 2\n<\na = 1\n[t]\n>\n"],
  ["yaml", {}, "<\na: 1\n>\n", "<\na: 1\n>\ns:\n  k: 2\n"],
  ["yaml", {}, "<\ns:\n  a: 1\n>\n", "<\ns:\n  a: 1\n>\n  k: 2\n"],
  ["yaml", {}, "<\ns:\n>\n", "<\ns:\n>\n  k: 2\n"],
  ["yaml", { key: ["s"], value: { a: 1, k: 2 } }, "s:\n<\n  a: 1\n>\n", "s:\n<\n  a: 1\n>\n  k: 2\n"],
] as const)("%s with %j inserts outside the block in %j", (kind, settings, before, after) => {
  for (const template of templates)
    expect(editors[kind].edit(mark(before, template), settings)).toBe(mark(after, template));
});

test.each([
  ["ini", "<\n[s]\n[t]\n>\n", "#"],
  ["toml", "<\n[s]\n[t]\n>\n", "#"],
  ["yaml", "<\ns: {a: 1}\n>\n", "#"],
  ["json", '{\n<\n"a": 1\n>\n}\n', "//"],
] as const)("%s refuses an entry that only fits inside the block in %j", (kind, before, comment) =>
  expect(editors[kind].edit(mark(before, `${comment} {mark} b`))).toContain(
    "between the BEGIN and END markers",
  ),
);

test.each([
  ["ini", "a=1\n\n[s]\nk=v\n<\n>\n", "a=1\n<\n>\n"],
  ["ini", "a=1\n\n[s]\nk=v\n<\n>\n\n[t]\n", "a=1\n<\n>\n\n[t]\n"],
  ["ini", "a=1\n\n[s]\nk=v\n<\nb=1\n>\n", "a=1\n\n[s]\n<\nb=1\n>\n"],
  ["toml", "a = 1\n\n[s]\nk = 2\n<\n>\n\n[t]\n", "a = 1\n<\n>\n\n[t]\n"],
] as const)("%s removes its section from %j unless the block has an entry in it", (kind, before, after) =>
  expect(editors[kind].remove(mark(before, templates[0]!))).toBe(mark(after, templates[0]!)),
);

import { expect, test } from "vitest";
import type { PlainObject } from "../../values/plain-data.ts";
import { createEditTester } from "../framework/text/testing/edits.ts";
import { blockKind } from "./block/block.ts";
import { lineKind } from "./line/line.ts";

const path = "/etc/ssh/sshd_config";
const option = "PasswordAuthentication no";
const line = createEditTester(lineKind, { path, line: option });
const block = createEditTester(blockKind, { path, name: "a", marker: "# {mark} {name}", content: option });
const config = "UsePAM yes\nMatch User a\n  X11Forwarding no\nMatch User b\n  PermitTTY no\n";
const refusal = /Match block on line \d.*Use an sshd step/;

test.each<[string, PlainObject]>([
  [config, {}],
  [config, { path: "/etc/ssh/sshd_config.d/50-site.conf" }],
  [config.replaceAll("\n", "\r\n").toLowerCase(), {}],
  [config, { insert_after: "^Missing" }],
  [config, { insert_after: "EOF" }],
  [config, { insert_before: "^Match", insert_match: "last" }],
  [config, { insert_after: "UsePAM|PermitTTY" }],
])("refuses an option in a block that the step does not name: %j, %j", (text, settings) => {
  for (const kind of [line, block]) {
    expect(kind.edit(text, settings)).toMatch(refusal);
    expect(kind.planned(text, settings)).toEqual(["Cannot edit the file"]);
  }
});

test.each<[string, PlainObject]>([
  ["UsePAM yes\n#Match User a\n", {}],
  [`${config}Match all\n`, {}],
  [config, { path: "/etc/other.conf" }],
  [config, { insert_before: "^Match" }],
  [config, { insert_before: "BOF" }],
  [config, { insert_after: "^Match User a" }],
  [config, { insert_after: "PermitTTY" }],
])("accepts an option that is global or in a named block: %j, %j", (text, settings) => {
  for (const kind of [line, block]) expect(kind.edit(text, settings)).toContain(`${option}\n`);
});

test.each([`  ${option}`, "# A comment", "Match User c"])("appends %j after a block", (text) => {
  expect(line.edit(config, { line: text })).toBe(`${config}${text}\n`);
  expect(block.edit(config, { content: text })).toBe(`${config}# BEGIN a\n${text}\n# END a\n`);
});

test("refuses to replace a match in a block, unless the pattern selects only an option there", () => {
  const regexp = "^[# ]*PasswordAuthentication";
  const old = "PasswordAuthentication yes\n";
  expect(line.edit(`${old}${config}  ${old}`, { regexp })).toMatch(refusal);
  expect(line.edit(`${config}#${old}`, { regexp })).toMatch(refusal);
  expect(line.edit(`${config}  ${old}`, { regexp })).toBe(`${config}${option}\n`);
});

test("updates the options below a block's own Match line", () => {
  const wrap = (text: string) => `${config}# BEGIN a\nMatch User c\n${text}\n# END a\n`;
  expect(block.edit(wrap("PermitTTY no"), { content: `Match User c\n${option}` })).toBe(wrap(option));
});

test("refuses a Match line above global options", () => {
  const first = { insert_before: "BOF" };
  expect(line.edit(config, { ...first, line: "Match User c" })).toContain("global options below");
  expect(block.edit(config, { ...first, content: `Match User c\n${option}` })).toContain(
    "global options below",
  );
  expect(block.edit(config, { ...first, content: `Match User c\n${option}\nMatch all` })).toContain(config);
});

test.each(["^Match", "^#?Match", "^Match User a", "BOF"])(
  "insert_before = %j does not name a block",
  (anchor) => {
    const old = "PasswordAuthentication yes\n";
    const text = `#${old}Match User a\n`;
    const before = { insert_before: anchor };
    for (const regexp of ["^#?PasswordAuthentication", "^PasswordAuthentication"])
      expect(line.edit(`${text}${old}`, { ...before, regexp })).toMatch(refusal);
    expect(block.edit(`${text}# BEGIN a\n${old}# END a\n`, before)).toMatch(refusal);
  },
);

test("suggests insert_before only if that would put the option above the blocks", () => {
  const advice = 'insert_before = "^Match"';
  for (const kind of [line, block]) {
    expect(kind.edit(config)).toContain(advice);
    expect(kind.edit(config.toLowerCase())).not.toContain(advice);
    expect(kind.edit(config, { insert_before: "^Match", insert_match: "last" })).not.toContain(advice);
  }
  expect(line.edit(`${config}#${option}\n`, { regexp: "Password" })).not.toContain(advice);
  expect(block.edit(`${config}# BEGIN a\nUseDNS no\n# END a\n`)).not.toContain(advice);
});

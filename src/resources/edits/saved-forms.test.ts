/** Checks that an edit of a file in any usual form gives the result for the clean file in that form, or is refused. */
import { describe, expect, test } from "vitest";
import type { PlainObject } from "../../values/plain-data.ts";
import type { StepKind } from "../framework/kind.ts";
import { createEditTester } from "../framework/text/testing/edits.ts";
import { blockKind } from "./block/block.ts";
import { hostsEntryKind } from "./hosts_entry/hosts-entry.ts";
import { iniKind } from "./ini/ini.ts";
import { lineKind } from "./line/line.ts";
import { replaceKind } from "./replace/replace.ts";
import { jsonValueKind, tomlValueKind, yamlValueKind } from "./structured/structured.ts";

const absent = { state: "absent" };
const block = { name: "b", marker: "# {mark} {name}", content: "new" };

/** Each case edits the first line, because a byte order mark is next to it. */
const cases: readonly (readonly [StepKind, clean: string, PlainObject, result: string])[] = [
  [lineKind, "k=1\nx\n", { regexp: "^k=", line: "k=2" }, "k=2\nx\n"],
  [lineKind, "k=1\n", { regexp: "^k=(.)$", line: "j=\\1", backrefs: true }, "j=1\n"],
  [lineKind, "k=1\nx\nk=1\ny\n", { regexp: "^k=", ...absent }, "x\ny\n"],
  [lineKind, "k=1\nx\n", { line: "k=1" }, "k=1\nx\n"],
  [lineKind, "k=1\nx\n", { line: "top", insert_before: "BOF" }, "top\nk=1\nx\n"],
  [lineKind, "k=1\nx\n", { line: "j", insert_after: "^k=1$" }, "k=1\nj\nx\n"],
  [replaceKind, "k=1\nx\n", { regexp: "^k=1$", replacement: "k=2" }, "k=2\nx\n"],
  [blockKind, "k=1\nx\n", { ...block, insert_before: "^k" }, "# BEGIN b\nnew\n# END b\nk=1\nx\n"],
  [blockKind, "# BEGIN b\nold\n# END b\nx\n", block, "# BEGIN b\nnew\n# END b\nx\n"],
  [blockKind, "# BEGIN b\nold\n# END b\nx\n", { ...block, ...absent }, "x\n"],
  [iniKind, "k=1\nk=1\nx=1\n", { key: "k", value: "2" }, "k=2\nx=1\n"],
  [iniKind, "k=1\n x=1\n", { path: "/etc/systemd/a.conf", key: "k", ...absent }, " x=1\n"],
  [iniKind, "[s]\nx=1\n", { key: "k", value: "2" }, "k=2\n[s]\nx=1\n"],
  [iniKind, "[s]\nk=1\n[s]\nk=2\nx=1\n", { section: "s", key: "k", value: "3" }, "[s]\nk=3\n[s]\nx=1\n"],
  [jsonValueKind, '{\n  "k": 1\n}\n', { key: ["k"], value: 2 }, '{\n  "k": 2\n}\n'],
  [yamlValueKind, "k: 1\nx: 1\n", { key: ["k"], value: 2 }, "k: 2\nx: 1\n"],
  [tomlValueKind, "k = 1\nx = 1\n", { key: ["k"], value: 2 }, "k = 2\nx = 1\n"],
];

const forms: Readonly<Record<string, (text: string) => Buffer>> = {
  "a clean file": (text) => Buffer.from(text),
  "a byte order mark": (text) => Buffer.from(`\ufeff${text}`),
  CRLF: (text) => Buffer.from(text.replaceAll("\n", "\r\n")),
  "a byte order mark and CRLF": (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`),
  "Latin-1": (text) => Buffer.from(`${text}# caf\xe9\n`, "latin1"),
};

const utf16: Readonly<Record<string, (text: string) => Buffer>> = {
  "UTF-16LE": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "UTF-16BE": (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  "UTF-16 without a mark": (text) => Buffer.from(text, "utf16le"),
};

const needsUtf8 = [replaceKind, jsonValueKind, yamlValueKind, tomlValueKind];

describe.each(cases.map((one) => [one[0].name, one[2], one] as const))("%s with %j", (_, settings, one) => {
  const [kind, clean, , result] = one;
  const { editBytes } = createEditTester(kind, settings);

  test.each(Object.entries(forms))("edits %s", (name, save) => {
    const isRefused = name === "Latin-1" && needsUtf8.includes(kind);
    expect(editBytes(save(clean))).toEqual(
      isRefused ? expect.stringContaining("not valid UTF-8") : save(result),
    );
  });

  test("edits a file without a final newline", () => {
    expect(String(editBytes(Buffer.from(clean.trimEnd()))).trimEnd()).toBe(result.trimEnd());
  });

  test.each(Object.entries(utf16))("refuses %s", (_, save) => {
    expect(editBytes(save(clean))).toContain("is encoded in UTF-16");
  });
});

test.each<[StepKind, string, PlainObject]>([
  [iniKind, "k = 1 # caf\xe9\n", { key: "k", value: "2", inline_comments: true }],
  [lineKind, "k=caf\xe9\n", { regexp: "^k=(.*)", line: "j=\\1", backrefs: true }],
  [hostsEntryKind, "10.0.0.1 db web # caf\xe9\n", { name: "db", ...absent }],
])("refuses to garble a Latin-1 character on the edited line: %#", (kind, text, settings) => {
  expect(createEditTester(kind, settings).editBytes(Buffer.from(text, "latin1"))).toContain(
    "not valid UTF-8",
  );
});

test("hosts_entry rewrites an entry behind a byte order mark, which the resolver ignores", () => {
  const { edit } = createEditTester(hostsEntryKind, { name: "db", addresses: ["10.0.0.1"] });
  expect(edit("\ufeff10.0.0.1 db\n")).toBe("10.0.0.1\tdb\n");
});

/** Checks that changing a setting to an equivalent spelling keeps the revision, and therefore runs no handler. */
import { createHash } from "node:crypto";
import { describe, expect, test } from "vitest";
import { decide } from "../../revision/decide-instance-action.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type Plain } from "../../values/plain-data.ts";
import { absentBlock } from "../../values/schema/schema.ts";
import { isUnknown, nullValue, objectValue, stringValue, type Value } from "../../values/value.ts";
import { kinds } from "../index.ts";
import { formatId } from "./instance-id.ts";

type Settings = Readonly<Record<string, Plain>>;

const hash = (text: string): string => createHash("sha256").update(text).digest("hex");

function buildObject(type: string, settings: Settings): Value {
  const { schema } = kinds.get(type)!;
  const fields = new Map<string, Value>(
    Object.entries(schema.attributes).map(([name, attribute]) => [
      name,
      name in settings ? fromPlain(settings[name]!, attribute.type) : nullValue(attribute.type),
    ]),
  );
  for (const [name, block] of Object.entries(schema.blocks)) fields.set(name, absentBlock(block));
  return objectValue(fields);
}

interface Case {
  readonly kind: string;
  readonly before: Settings;
  readonly after: Settings;
  /** The values on the host that differ from the last applied values. */
  readonly seen?: Settings;
  /** The exact values that the settings resolve to on the host. */
  readonly exact?: Readonly<Record<string, string>>;
}

/** Plans the change and returns whether it keeps the revision. */
function keepsRevision({ kind: name, before, after, seen = {}, exact = {} }: Case): boolean {
  const kind = kinds.get(`conn3x_${name}`)!;
  const type = kind.type;
  const id = formatId(kind, {
    ...Object.fromEntries(Object.keys(kind.schema.attributes).map((one) => [one, null])),
    ...before,
  });
  const stored = { id, revision: "0123456789abcdef", ...before };
  const local = new Map([
    ["a", { state: "file" as const, sha256: hash("x"), size: 1 }],
    ["b", { state: "file" as const, sha256: hash("x"), size: 1 }],
    ["c", { state: "file" as const, sha256: hash("y"), size: 1 }],
  ]);
  const { planned, diagnostics } = decide(
    {
      ...kind,
      plan: (diff) => {
        diff.setNew("id", id);
        kind.plan?.modify?.({ diff, localFiles: local, localTree: undefined });
      },
    },
    {
      config: buildObject(type, after),
      prior: buildObject(type, { ...stored, ...seen }),
      lastApplied: buildObject(type, stored),
      exact: new Map(Object.entries(exact)),
    },
  );
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const revision = getPath(planned, at("revision"))!;
  expect(isUnknown(revision) || revision.data === stringValue("0123456789abcdef").data).toBe(true);
  return !isUnknown(revision);
}

const path = "/etc/x";
const file = { path, content: "x", sha256: hash("x"), mode: "0644", owner: "root", group: "adm" };
const body = (settings: Settings): Settings => ({
  path,
  mode: "0644",
  owner: "root",
  group: "adm",
  ...settings,
});
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const web = { port: 80 };

describe("keeps the revision for an equivalent spelling", () => {
  test.each<[string, Case]>([
    [
      "mode without a leading zero",
      { kind: "file", before: file, after: { ...body({ content: "x" }), mode: "644" } },
    ],
    ["owner by number", { kind: "file", before: file, after: { ...body({ content: "x" }), owner: "0" } }],
    [
      "group by number",
      { kind: "file", before: file, after: { ...body({ content: "x" }), group: "4" }, exact: { group: "4" } },
    ],
    [
      "group by name",
      {
        kind: "directory",
        before: { path, group: "4" },
        after: { path, group: "adm" },
        exact: { group: "adm" },
      },
    ],
    ["content as base64", { kind: "file", before: file, after: body({ content_base64: base64("x") }) }],
    ["content from a file", { kind: "file", before: file, after: body({ source: "a" }) }],
    [
      "a different source file with the same content",
      { kind: "file", before: { ...body({ source: "a" }), sha256: hash("x") }, after: body({ source: "b" }) },
    ],
    [
      "a path with two slashes",
      { kind: "file", before: file, after: { ...body({ content: "x" }), path: "/etc//x" } },
    ],
    ["a path with a trailing slash", { kind: "directory", before: { path }, after: { path: "/etc/x/" } }],
    [
      "follow set to its default",
      { kind: "file", before: file, after: { ...body({ content: "x" }), follow: false } },
    ],
    [
      "recurse and purge set to their defaults",
      { kind: "directory", before: { path }, after: { path, recurse: false, purge: false } },
    ],
    ["recurse = false removed", { kind: "directory", before: { path, recurse: false }, after: { path } }],
    [
      "a line's state and backrefs set to their defaults",
      {
        kind: "line",
        before: { path, line: "x" },
        after: { path, line: "x", state: "present", backrefs: false },
      },
    ],
    [
      "a link's kind set to its default",
      { kind: "link", before: { path, target: "/x" }, after: { path, target: "/x", kind: "symbolic" } },
    ],
    [
      "a version pattern that matches the installed version",
      {
        kind: "package",
        before: { name: "p", version: "1.0", automatic: false, hold: false },
        after: { name: "p", version: "1.*" },
        exact: { version: "1.0" },
      },
    ],
    [
      "the exact version instead of a pattern",
      {
        kind: "package",
        before: { name: "p", version: "1.*", automatic: false, hold: false },
        after: { name: "p", version: "1.0" },
        exact: { version: "1.0" },
      },
    ],
    [
      "package names reordered and duplicated",
      {
        kind: "package",
        before: { names: ["a", "b"], automatic: false, hold: false },
        after: { names: ["b", "a", "b"] },
      },
    ],
    [
      "a package's state set to its default",
      {
        kind: "package",
        before: { name: "p", automatic: false, hold: false },
        after: { name: "p", state: "present" },
      },
    ],
    [
      "a unit name with its suffix",
      {
        kind: "service",
        before: { name: "web", running: true },
        after: { name: "web.service", running: true },
      },
    ],
    [
      "wait_for with the default state and a new timeout",
      { kind: "wait_for", before: web, after: { ...web, state: "present", timeout: 5 } },
    ],
    [
      "HTTP statuses reordered",
      {
        kind: "wait_for",
        before: { http: "http://a/", http_status: [200, 204] },
        after: { http: "http://a/", http_status: [204, 200] },
      },
    ],
    [
      "keep reordered and duplicated",
      {
        kind: "directory",
        before: { path, purge: true, keep: ["a", "b"], extra: [] },
        after: { path, purge: true, keep: ["b", "a", "b"] },
      },
    ],
    ...[
      ["http://a", "http://a/"],
      ["http://a/", "http://a:80/"],
      ["https://a:443/x", "https://a/x"],
      ["http://Web.Example/x", "http://web.example/x"],
      ["HTTP://a/x", "http://a/x"],
      ["http://a/x/../y", "http://a/y"],
    ].map(([before, after]): [string, Case] => [
      `the URL ${before} as ${after}`,
      { kind: "wait_for", before: { http: before! }, after: { http: after! } },
    ]),
    [
      "the interpreter set to its default",
      { kind: "command", before: { script: "x" }, after: { script: "x", interpreter: ["/bin/sh"] } },
    ],
    [
      "a working directory with extra slashes",
      { kind: "command", before: { run: "x", cwd: "/srv" }, after: { run: "x", cwd: "//srv/" } },
    ],
  ])("%s", (_, one) => {
    expect(keepsRevision(one)).toBe(true);
  });
});

describe("changes the revision for a different value", () => {
  test.each<[string, Case]>([
    ["mode", { kind: "file", before: file, after: { ...body({ content: "x" }), mode: "0600" } }],
    [
      "a different group ID",
      { kind: "file", before: file, after: { ...body({ content: "x" }), group: "5" }, exact: { group: "4" } },
    ],
    [
      "different content as base64",
      { kind: "file", before: file, after: body({ content_base64: base64("y") }) },
    ],
    [
      "a source file with different content",
      { kind: "file", before: { ...body({ source: "a" }), sha256: hash("x") }, after: body({ source: "c" }) },
    ],
    [
      "another version",
      {
        kind: "package",
        before: { name: "p", version: "1.0", automatic: false, hold: false },
        after: { name: "p", version: "2.*" },
        exact: { version: "1.0" },
      },
    ],
    [
      "a version pattern when the installed version is unknown",
      {
        kind: "package",
        before: { name: "p", version: "1.0", automatic: false, hold: false },
        after: { name: "p", version: "1.*" },
      },
    ],
    ["recurse enabled", { kind: "directory", before: { path }, after: { path, recurse: true } }],
    [
      "an entry removed from keep",
      {
        kind: "directory",
        before: { path, purge: true, keep: ["a", "b"], extra: [] },
        after: { path, purge: true, keep: ["a"] },
      },
    ],
    ...[
      ["http://a/x", "http://a/X"],
      ["http://a/", "https://a/"],
      ["http://a/", "http://a:81/"],
      ["http://a/?x=1", "http://a/?x=2"],
      ["http://a/x", "http://a/x/"],
    ].map(([before, after]): [string, Case] => [
      `the URL ${before} as ${after}`,
      { kind: "wait_for", before: { http: before! }, after: { http: after! } },
    ]),
  ])("%s", (_, one) => {
    expect(keepsRevision(one)).toBe(false);
  });
});

describe("changes the revision when a killed run may already have applied the edit", () => {
  test.each<[string, Case]>([
    [
      "content",
      {
        kind: "file",
        before: file,
        seen: { content: "y", sha256: hash("y") },
        after: body({ content: "y" }),
      },
    ],
    [
      "content as base64",
      {
        kind: "file",
        before: file,
        seen: { content: "y", sha256: hash("y") },
        after: body({ content_base64: base64("y") }),
      },
    ],
    [
      "content from a different source file",
      {
        kind: "file",
        before: { ...body({ source: "a" }), sha256: hash("x") },
        seen: { sha256: hash("y") },
        after: body({ source: "c" }),
      },
    ],
    [
      "group",
      {
        kind: "file",
        before: file,
        seen: { group: "5" },
        after: { ...body({ content: "x" }), group: "tty" },
        exact: { group: "tty" },
      },
    ],
    [
      "version",
      {
        kind: "package",
        before: { name: "p", version: "1.0", automatic: false, hold: false },
        seen: { version: "2.0" },
        after: { name: "p", version: "2.*" },
        exact: { version: "2.0" },
      },
    ],
  ])("%s", (_, one) => {
    expect(keepsRevision(one)).toBe(false);
  });
});

const invalidValues: Readonly<Record<string, (text: string) => Plain>> = {
  string: (text) => text,
  list: (text) => [text],
  set: (text) => [text],
  map: (text) => ({ [text]: text }),
};
const comparisons = [...kinds].flatMap(([kind, { schema }]) =>
  Object.entries(schema.attributes).flatMap(([name, { type, equivalent }]) => {
    const create = invalidValues[type.kind];
    return equivalent && create ? [{ setting: `${kind}.${name}`, equivalent, create }] : [];
  }),
);

// Conflict detection compares the settings of two steps even if validation has rejected one of them.
test("every setting compares invalid values without throwing", () => {
  for (const { setting, equivalent, create } of comparisons)
    for (const text of ["", "rw", "[(", "-1"])
      expect(() => equivalent(create(text), create("0644")), `${setting} = "${text}"`).not.toThrow();
});

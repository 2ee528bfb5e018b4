import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { PlainObject } from "../../values/plain-data.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { createConflictCheck, findConflicts } from "./find-conflicts.ts";

const source = mkdtempSync(join(tmpdir(), "conn3x-delivery-"));
afterAll(() => rmSync(source, { recursive: true }));
mkdirSync(join(source, "d"));
writeFileSync(join(source, "d/f"), "a=1\n");
const sha256 = hash("sha256", "a=1\n");

const instance = (kind: string, settings: PlainObject, name = "other") =>
  declareInstance(kind, name, settings);

const files = { d: "directory 0755", "d/f": `file 0644 ${sha256}`, l: "link d/f" };
const tree = (more: PlainObject = {}) =>
  instance("tree", { path: "/t", source, files, owner: "app", ...more }, "site");
const path = "/t/d/f";
const [contents, attributes, types] = [
  /entire content|"content"|"target"/,
  /"mode"|"owner"/,
  /to be a|removes it/,
];

test.each<[string, PlainObject, RegExp | undefined]>([
  ["line", { path, line: "b=2" }, contents],
  ["line", { path, line: "a=1", state: "absent" }, contents],
  ["line", { path, line: "a=1" }, undefined],
  ["line", { path, line: "b=2", drift: { mode: "disabled" } }, undefined],
  ["line", { path: "/t/d/own", line: "b=2" }, undefined],
  ["line", { path: "/t/d", line: "b=2" }, types],
  ["ini", { path, key: "a", value: "2" }, contents],
  ["ini", { path, key: "a", value: "1" }, undefined],
  ["block", { path, name: "b", content: "b" }, contents],
  ["replace", { path, regexp: "1", replacement: "2" }, contents],
  ["file", { path, content: "b", sha256: "0" }, contents],
  ["file", { path, content: "a=1\n", sha256 }, undefined],
  ["file", { path, content: "a=1\n", sha256, mode: "0600" }, attributes],
  ["file", { path: "/t/l", content: "b" }, types],
  ["download", { path, url: "https://example.com/f" }, contents],
  ["permissions", { path, mode: "0600" }, attributes],
  ["permissions", { path, mode: "u+x" }, attributes],
  ["permissions", { path, mode: "o-w" }, undefined],
  ["permissions", { path, mode: "644", group: "adm" }, undefined],
  ["permissions", { path, owner: "web" }, attributes],
  ["permissions", { path: "/t", mode: "0700" }, undefined],
  ["directory", { path: "/t/d", mode: "0700" }, attributes],
  ["directory", { path: "/t/d" }, undefined],
  ["directory", { path }, types],
  ["directory", { path: "/t/d", purge: true }, /"purge"/],
  ["directory", { path: "/t/d", purge: true, keep: ["f"] }, undefined],
  ["absent", { path }, types],
  ["absent", { path: "/t/d" }, types],
  ["absent", { path: "/t/own" }, undefined],
  ["link", { path, target: "x" }, types],
  ["link", { path: "/t/l", target: "x" }, contents],
  ["link", { path: "/t/l", target: "d/f" }, undefined],
  ["tree", { path: "/t/d", source, files: { f: "file 0644 0" } }, contents],
  ["tree", { path: "/t/d", source, files: { g: "file 0644 0" } }, undefined],
  ["tree", { path: "/t/d", source, files: { f: files["d/f"] }, purge: true }, undefined],
])("a tree and a %s with %j result in %s", (kind, settings, text) => {
  const other = instance(kind, settings);
  const expected = text === undefined ? [] : [expect.stringMatching(text)];
  expect(findConflicts([tree(), other]).map((problem) => problem.detail)).toEqual(expected);
  for (const order of [
    [tree(), other],
    [other, tree()],
  ]) {
    const check = createConflictCheck();
    expect(order.flatMap(check).map((problem) => problem.detail)).toEqual(expected);
  }
});

test.each<PlainObject>([{ drift: { ignore: ["source"] } }, { drift: { mode: "warn" } }, { skipped: true }])(
  "a tree with %j does not conflict with an edit",
  (settings) => {
    expect(findConflicts([tree(settings), instance("line", { path, line: "b=2" })])).toEqual([]);
  },
);

test.each<[string, PlainObject, number]>([
  ["permissions", { path, mode: "0600" }, 0],
  ["directory", { path: "/t/d", owner: "web", recurse: true }, 0],
  ["acl", { path: "/t/d", entry: "user:web", permissions: "rw", recurse: true }, 0],
  ["directory", { path: "/t/d", owner: "web", purge: true }, 1],
  ["directory", { path, owner: "web" }, 1],
])("a tree gives way only to the permissions of a later %s with %j", (kind, settings, count) => {
  const later_edits = [JSON.stringify({ type: `conn3x_${kind}`, path: settings.path, settings })];
  expect(findConflicts([tree(), instance(kind, settings)])).toHaveLength(1);
  expect(findConflicts([tree({ later_edits }), instance(kind, settings)])).toHaveLength(count);
});

test("two trees at one path are not advised to add an exception to the purge", () => {
  const other = instance("tree", { id: "/t", path: "/t", source, files: { b: "file 0644 0" }, purge: true });
  const steps = [tree({ id: "/t" }), other];
  for (const order of [steps, steps.toReversed()])
    expect(findConflicts(order)).toMatchObject([{ detail: expect.stringContaining("in only one step") }]);
});

test.each([
  ["app", "/t", 1],
  ["app", "/t/d", 1],
  ["app", "/t/uploads", 0],
  ["web", "/t", 0],
  [null, "/t", 0],
])("an archive with the owner %s and a recursive owner of %s have %i conflicts", (owner, path, count) => {
  const archive = {
    ...instance("archive", { path: "/t", owner, differing: [] }),
    deliveredFiles: new Set(["d/f"]),
  };
  const directory = instance("directory", { path, owner: "web", recurse: true, managed: ["/t", "/t/**"] });
  expect(findConflicts([directory, archive])).toHaveLength(count);
});

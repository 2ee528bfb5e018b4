/** Runs the query of `tree` in a real shell, to check when a later read of the same run hashes files again. */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type TreeFacts, type TreeQueryKey, treeQuery } from "../../../src/resources/files/tree/facts.ts";
import { originalPath } from "../../support/original-path.ts";

const root = mkdtempSync(join(tmpdir(), "conn3x-tree-reads-"));
afterAll(() => rmSync(root, { recursive: true }));
const sha256 = (text: string) => hash("sha256", text);
const names = Array.from({ length: 1002 }, (_, i) => String(i).padStart(4, "0"));
const shell = (script: string) => execFileSync("sh", ["-ec", script], { cwd: root });

beforeAll(async () => {
  for (const directory of ["bin", "tree"]) mkdirSync(join(root, directory));
  for (const name of names) writeFileSync(join(root, "tree", name), "old");
  const counter = `#!/bin/sh\nfor f do [ "$f" = -z ] || printf .; done >>${root}/hashed\n${originalPath} exec sha256sum "$@"\n`;
  writeFileSync(join(root, "bin/sha256sum"), counter, { mode: 0o755 });
  // Younger files are never reused.
  await setTimeout(2100);
});

/** Reads the tree, and returns its facts and the number of files that the host hashed. */
function read(earlier?: TreeFacts, programs = "bin", tree = join(root, "tree"), entries = names) {
  writeFileSync(join(root, "hashed"), "");
  const layout = { paths: entries.map((name) => `./${name}`), directories: ["."], links: [] };
  const subjects: TreeQueryKey[] = [[tree, false, layout]];
  const stdout = execFileSync("sh", {
    input: treeQuery.buildScript(subjects, false, [earlier]).text,
    env: { PATH: `${root}/${programs}:${process.env.PATH}` },
  });
  const [found] = treeQuery.parse(stdout, subjects, [earlier]);
  if (found?.state !== "present") throw new Error(JSON.stringify(found));
  return { facts: found.facts, hashed: readFileSync(join(root, "hashed")).length };
}

test("looks up the owner and group of an unchanged group of files again", () => {
  mkdirSync(join(root, "renamed"));
  const renaming = `#!/bin/sh\nformat=$(echo "$2" | sed s/%U:%G/alice:staff/)\nshift 2\n${originalPath} exec stat -c "$format" "$@"\n`;
  writeFileSync(join(root, "renamed/stat"), renaming, { mode: 0o755 });
  const { facts, hashed } = read(read().facts, `renamed:${root}/bin`);
  expect(hashed).toBe(0);
  expect(facts.entries.get("0000")).toMatchObject({ owner: "alice", group: "staff" });
});

test.each(["0000", "1001"])("fails if the shell that reads the half with %s is killed", (name) => {
  mkdirSync(join(root, name));
  // The parent of stat is the shell of that half, because the command substitution replaces itself with stat.
  const killing = `#!/bin/sh\ncase "$*" in *./${name}*) kill -KILL $PPID; exit ;; esac\n${originalPath} exec stat "$@"\n`;
  writeFileSync(join(root, name, "stat"), killing, { mode: 0o755 });
  expect(() => read(undefined, name)).toThrow("the host's response is incomplete");
});

test("reuses the entries of an unchanged tree", () => {
  const { facts } = read();
  expect([...facts.entries.keys()]).toEqual(names);
  expect(read(facts).facts.entries).toBe(facts.entries);
});

test("hashes a group of files again only if one of them has changed, even with the same size and mtime", () => {
  const first = read();
  const second = read(first.facts);
  expect([first.hashed, second.hashed]).toEqual([1002, 0]);
  expect(second.facts.entries).toEqual(first.facts.entries);
  expect(second.facts.entries.get("1001")?.sha256).toBe(sha256("old"));

  const rewrite = (text: string) =>
    shell(`touch -r tree/1001 time; printf ${text} >tree/1001; touch -r time tree/1001`);
  rewrite("new");
  const third = read(second.facts);
  expect([third.hashed, third.facts.entries.get("1001")?.sha256]).toEqual([names.length / 2, sha256("new")]);
  // This change probably falls into the same second, so the metadata cannot reveal it.
  rewrite("two");
  expect(read(third.facts).facts.entries.get("1001")?.sha256).toBe(sha256("two"));
});

test.each([
  { openssl: "works", script: `${originalPath} exec openssl "$@"`, expected: 0 },
  { openssl: "fails", script: "exit 1", expected: 3 },
])("hashes a group with a large file if openssl $openssl", ({ openssl, script, expected }) => {
  const files = { large: "x".repeat(100_000), "back\\slash": "a", "ü *": "" };
  const [tree, programs] = [join(root, `${openssl}-tree`), join(root, openssl)];
  for (const directory of [tree, programs]) mkdirSync(directory);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(tree, name), content);
  writeFileSync(join(programs, "openssl"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { facts, hashed } = read(undefined, `${openssl}:${root}/bin`, tree, Object.keys(files));
  expect(hashed).toBe(expected);
  for (const [name, content] of Object.entries(files))
    expect(facts.entries.get(name)?.sha256).toBe(sha256(content));
});

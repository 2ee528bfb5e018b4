import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildPathsScript, parsePaths } from "../../../src/resources/framework/paths/path-facts.ts";
import type { PathQueryKey } from "../../../src/resources/framework/paths/path-query-key.ts";

/** The shells that hosts commonly use as `/bin/sh`, limited to those that are installed locally. */
const shells = [["/bin/sh"], ["/bin/dash"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

let root: string;
const path = (name: string) => join(root, name);

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-paths-"));
  chmodSync(root, 0o755);
  mkdirSync(path("closed"), 0o700);
  mkdirSync(path("closed/open"), 0o755);
  writeFileSync(path("closed/open/file"), "abc");
  symlinkSync("closed/open/file", path("inward"));
  writeFileSync(path("plain"), "abc", { mode: 0o640 });
  writeFileSync(path('it\'s "x" (1)'), "abc");
  writeFileSync(path("line\nend"), "abc");
  writeFileSync(path("back\\slash"), "abc");
  writeFileSync(path("Šablony ü"), "");
  mkdirSync(path("dir"));
  chmodSync(path("dir"), 0o1770);
  symlinkSync("plain", path("link"));
  symlinkSync("dir", path("dirlink"));
  symlinkSync("nowhere", path("dangling"));
  symlinkSync("loop", path("loop"));
  execFileSync("mkfifo", [path("fifo")]);
});

afterAll(() => rmSync(root, { recursive: true, force: true }));

/** The output of `printf abc | sha256sum`. */
const abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
/** The output of `sha256sum </dev/null`. */
const empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

describe.each(shells)("with %s", (program, ...args) => {
  const find = (names: readonly string[], hash = true, follow = true) => {
    const paths = names.map((name): PathQueryKey => [path(name), follow]);
    const run = spawnSync(program!, args, { input: buildPathsScript(paths, hash).text });
    expect(run.stderr.toString()).toBe("");
    return parsePaths(run.stdout, paths, hash);
  };

  test("marks a file below a directory that only its owner can enter", () => {
    const enclosed = { facts: { enclosed: true, sha256: abc } };
    const [direct, linked, outside] = find(["closed/open/file", "inward", "link"]);
    expect([direct, linked]).toMatchObject([enclosed, enclosed]);
    expect(outside).not.toHaveProperty("facts.enclosed");
  });

  test("checks a directory once for adjacent queries, and ignores a list in the environment", () => {
    const paths: PathQueryKey[] = [[path("closed/open/file"), false]];
    const query = buildPathsScript(paths, false).text;
    const input = `set -x\n${query}\necho -\n${query}`;
    const env = { ...process.env, c3x_surveyed_dirs: `\n${path("closed")}\n` };
    const { stdout, stderr } = spawnSync(program!, args, { input, env, encoding: "utf8" });
    for (const output of stdout.split(/^-\n/m))
      expect(parsePaths(Buffer.from(output), paths, false)).toMatchObject([{ facts: { enclosed: true } }]);
    expect(stderr.match(/^\++ c3x_stat_existing /gm)).toHaveLength(1);
  });

  test("reports files, directories and missing paths in one response", () => {
    const [dir, missing, plain, below, deep] = find([
      "dir",
      "missing",
      "plain",
      "missing/below",
      "plain/below",
    ]);
    const { uid, gid, username } = userInfo();
    expect(plain).toEqual({
      state: "present",
      facts: {
        kind: "file",
        link: false,
        mode: 0o640,
        uid,
        gid,
        size: 3,
        names: 1,
        owner: username,
        group: expect.any(String),
        sha256: abc,
      },
    });
    expect(dir).toMatchObject({ state: "present", facts: { kind: "directory", mode: 0o1770 } });
    expect(dir).not.toHaveProperty("facts.sha256");
    for (const found of [missing, below, deep]) expect(found).toEqual({ state: "absent" });
  });

  test("hashes files whose names contain special characters", () => {
    const names = ['it\'s "x" (1)', "line\nend", "back\\slash", "Šablony ü"];
    const hashes = find(names).map(
      (found) => found.state === "present" && "sha256" in found.facts && found.facts.sha256,
    );
    expect(hashes).toEqual([abc, abc, abc, empty]);
  });

  test("follows symbolic links on request, and reports dangling links and loops", () => {
    const [link, dirlink, dangling, loop] = find(["link", "dirlink", "dangling", "loop"]);
    expect(link).toMatchObject({ state: "present", facts: { kind: "file", link: true, sha256: abc } });
    expect(dirlink).toMatchObject({ state: "present", facts: { kind: "directory", link: true } });
    expect(dangling).toEqual({
      state: "present",
      facts: { kind: "dangling", link: true, followed: true },
      realNames: { [path("dangling")]: path("nowhere") },
    });
    expect(loop).toEqual({ state: "unreadable", why: "has too many levels of symbolic links" });
    expect(find(["link", "dirlink", "dangling", "loop"], true, false)).toEqual(
      Array(4).fill({ state: "present", facts: { kind: "dangling", link: true } }),
    );
  });

  test.each([
    ["plain", false, "plain"],
    ["link", true, "plain"],
    ["link", false, "link"],
    ["dirlink", true, "dir"],
    ["dirlink/new", false, "dir/new"],
    ["dirlink/new/deep/er", false, "dir/new/deep/er"],
    ["dirlink//new", false, "dir/new"],
    ["missing/below", false, "missing/below"],
    ["dangling/below", false, "nowhere/below"],
    ["loop/below", false, "loop/below"],
  ])("resolves %s (follow: %s) to %s", (name, follow, real) => {
    const [found] = find([name], false, follow);
    const names = real === name ? undefined : { [path(name)]: path(real) };
    expect(found!.realNames).toEqual(names);
  });

  test("does not block on a FIFO", () => {
    const [fifo, plain] = find(["fifo", "plain"]);
    expect(fifo).toMatchObject({ state: "present", facts: { kind: "other" } });
    expect(plain).toMatchObject({ facts: { sha256: abc } });
  });

  test("reads 500 missing paths together with an existing file", () => {
    const names = Array.from({ length: 1000 }, (_, i) => (i % 2 === 0 ? "plain" : `missing${i}`));
    const distinct = [...new Set(names)];
    const found = find(distinct);
    expect(found.filter(({ state }) => state === "absent")).toHaveLength(500);
    expect(found[0]).toMatchObject({ facts: { sha256: abc } });
  });

  test("omits hashes unless they are requested", () => {
    expect(find(["plain"], false)[0]).not.toHaveProperty("facts.sha256");
  });
});

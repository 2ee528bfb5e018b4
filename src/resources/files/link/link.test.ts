import { spawnSync } from "node:child_process";
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { type ReadResult, ResponseError } from "../../framework/fact-query.ts";
import { toReadRequest, validateConfig, withDefaults } from "../../framework/hook-requests.ts";
import { keptResponse, type ScriptOperation } from "../../framework/operation.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { type LinkFacts, type LinkQueryKey, linkQuery } from "./facts.ts";
import { linkKind } from "./link.ts";

const roots: string[] = [];
let root: string;
const path = (name: string) => join(root, name);
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-link-"));
  roots.push(root);
});
afterAll(() => {
  for (const old of roots) rmSync(old, { recursive: true, force: true });
});

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

describe.each(shells)("with %s", (program, ...args) => {
  const readLinks = (links: readonly (readonly [string, string])[]): readonly ReadResult<LinkFacts>[] => {
    const { stdout, stderr } = spawnSync(program!, args, {
      input: linkKind.read.query.buildScript(links).text,
    });
    expect(stderr.toString()).toBe("");
    return linkQuery.parse(stdout, links);
  };
  const readPaths = (...names: readonly string[]): readonly ReadResult<LinkFacts>[] => {
    const paths = names.map(path);
    return readLinks(paths.map((one) => [one, ""]));
  };
  const applyLink = (settings: { name: string; target: string; force?: boolean }) => {
    const desired = { path: path(settings.name), target: settings.target, force: settings.force ?? null };
    for (const operation of buildApplyOperations(linkKind, {
      object: desired,
      found: readPaths(settings.name)[0]!,
    })) {
      expect(operation.do).toBe("script");
      const { status, stderr } = spawnSync(program!, args, {
        input: (operation as ScriptOperation).script.text,
      });
      expect({ status, stderr: stderr.toString() }).toEqual({ status: 0, stderr: "" });
    }
  };

  test("reports the real path if a parent directory is a symbolic link", () => {
    mkdirSync(path("dir"));
    symlinkSync("dir", path("dirlink"));
    symlinkSync("x", path("dir/there"));
    const names = ["dir/there", "dirlink/there", "dirlink/not", "dirlink/new/not", "dirlink"];
    expect(readPaths(...names).map(({ realNames }) => realNames)).toEqual([
      undefined,
      { [path("dirlink/there")]: path("dir/there") },
      { [path("dirlink/not")]: path("dir/not") },
      { [path("dirlink/new/not")]: path("dir/new/not") },
      undefined,
    ]);
  });

  test("reports the types of several paths in one response", () => {
    symlinkSync("it's there", path("link"));
    symlinkSync("dir", path("dirlink"));
    writeFileSync(path("file"), "");
    mkdirSync(path("dir"));
    expect(readPaths("file", "link", "missing", "dir", "dirlink", "file/below")).toEqual([
      { state: "present", facts: { kind: "file" } },
      { state: "present", facts: { kind: "link", target: "it's there" } },
      { state: "absent" },
      { state: "present", facts: { kind: "empty" } },
      { state: "present", facts: { kind: "link", target: "dir" } },
      { state: "absent" },
    ]);
  });

  test("creates a link with its parent directories and updates its target", () => {
    applyLink({ name: "a/b/link", target: "-x y" });
    expect(readlinkSync(path("a/b/link"))).toBe("-x y");
    expect(
      buildApplyOperations(linkKind, {
        object: { path: path("a/b/link"), target: "-x y" },
        found: readPaths("a/b/link")[0]!,
      }),
    ).toEqual([]);
    applyLink({ name: "a/b/link", target: "other" });
    expect(readlinkSync(path("a/b/link"))).toBe("other");
  });

  test("replaces a link to a directory instead of creating a link inside the directory", () => {
    mkdirSync(path("dir"));
    symlinkSync("dir", path("link"));
    applyLink({ name: "link", target: "elsewhere" });
    expect(readlinkSync(path("link"))).toBe("elsewhere");
    expect(spawnSync("ls", ["-A", path("dir")]).stdout.toString()).toBe("");
  });

  test("replaces a file only if force is set", () => {
    writeFileSync(path("file"), "content");
    const desired = { path: path("file"), target: "x", force: null };
    expect(buildApplyOperations(linkKind, { object: desired, found: readPaths("file")[0]! })).toMatchObject([
      { do: "refuse" },
    ]);
    expect(readFileSync(path("file"), "utf8")).toBe("content");
    applyLink({ name: "file", target: "x", force: true });
    expect(lstatSync(path("file")).isSymbolicLink()).toBe(true);
  });

  describe("hard link", () => {
    const desired = (name = "hard", target = "it's a file") => ({
      path: path(name),
      target: path(target),
      kind: "hard",
      force: null,
    });
    const found = (object: ReturnType<typeof desired>) =>
      readLinks([linkKind.read.query.subject(withDefaults(linkKind, object)) as LinkQueryKey])[0]!;
    const applyHardLink = (object: ReturnType<typeof desired>, prior?: ReturnType<typeof desired>) => {
      const [operation, ...more] = buildApplyOperations(linkKind, { object, found: found(object), prior });
      expect([operation?.do, more]).toEqual(["script", []]);
      const { status, stderr } = spawnSync(program!, args, {
        input: (operation as ScriptOperation).script.text,
      });
      expect({ status, stderr: stderr.toString() }).toEqual({ status: 0, stderr: "" });
    };
    const inode = (name: string) => lstatSync(path(name)).ino;

    test("creates a hard link to a file, resolving a target that is a symbolic link", () => {
      writeFileSync(path("it's a file"), "");
      symlinkSync("it's a file", path("link"));
      for (const object of [desired("a/b/hard"), desired("other", "link")]) {
        expect(found(object)).toEqual({ state: "absent" });
        applyHardLink(object);
        expect(found(object)).toEqual({ state: "present", facts: { kind: "same" } });
        expect(buildApplyOperations(linkKind, { object, found: found(object) })).toEqual([]);
      }
      expect(inode("a/b/hard")).toBe(inode("it's a file"));
      expect(lstatSync(path("other")).isFile()).toBe(true);
    });

    test("recreates the link after the target is replaced, but only if the step created it", () => {
      writeFileSync(path("it's a file"), "old");
      applyHardLink(desired());
      rmSync(path("it's a file"));
      writeFileSync(path("it's a file"), "new");
      const facts = { kind: "file" } as const;
      expect(found(desired())).toEqual({ state: "present", facts });
      expect(linkKind.read.exists?.({ ...toReadRequest(linkKind, desired(), facts), wasCreated: true })).toBe(
        true,
      );
      expect(
        linkKind.read.exists?.({ ...toReadRequest(linkKind, desired(), facts), wasCreated: false }),
      ).toBe(false);
      expect(observeObject(linkKind, desired(), facts)).toMatchObject({
        kind: "hard",
        target: "(a different file)",
      });
      expect(buildApplyOperations(linkKind, { object: desired(), found: found(desired()) })).toMatchObject([
        { do: "refuse" },
      ]);
      applyHardLink(desired(), desired());
      expect(readFileSync(path("hard"), "utf8")).toBe("new");
      expect(inode("hard")).toBe(inode("it's a file"));
    });

    test("converts a symbolic link to a hard link and back", () => {
      writeFileSync(path("it's a file"), "");
      symlinkSync("it's a file", path("hard"));
      const [symbolic] = readPaths("hard");
      expect(observeObject(linkKind, desired(), { kind: "link", target: "x" })).toMatchObject({
        kind: "symbolic",
        target: "x",
      });
      expect(found(desired())).toEqual(symbolic);
      applyHardLink(desired(), desired());
      expect(inode("hard")).toBe(inode("it's a file"));
      applyHardLink({ ...desired(), kind: "symbolic" }, desired());
      expect(readlinkSync(path("hard"))).toBe(path("it's a file"));
    });
  });

  test("replaces a directory only if it is empty", () => {
    mkdirSync(path("dir"));
    writeFileSync(path("dir/kept"), "");
    const desired = { path: path("dir"), target: "x", force: true };
    expect(buildApplyOperations(linkKind, { object: desired, found: readPaths("dir")[0]! })).toMatchObject([
      { do: "refuse" },
    ]);
    // Files that are added to the directory after it was inspected must be preserved.
    const [operation] = buildApplyOperations(linkKind, {
      object: desired,
      found: { state: "present", facts: { kind: "empty" } },
    });
    const { status } = spawnSync(program!, args, { input: (operation as ScriptOperation).script.text });
    expect(status).not.toBe(0);
    expect(lstatSync(path("dir/kept")).isFile()).toBe(true);
    rmSync(path("dir/kept"));
    applyLink({ name: "dir", target: "x", force: true });
    expect(readlinkSync(path("dir"))).toBe("x");
  });
});

test("rejects a response with a multiline target or an unknown entry type", () => {
  const links = [
    ["/a", ""],
    ["/b", ""],
  ] as const;
  expect(() => linkKind.read.query.parse(Buffer.from("link\nlink\na\nb\nc\n"), links)).toThrow(ResponseError);
  expect(() => linkKind.read.query.parse(Buffer.from("what\n"), [["/a", ""]])).toThrow(ResponseError);
});

test("keeps a file that has replaced the link when the step is removed", () => {
  const prior = { path: "/srv/link", target: "x" };
  expect(
    buildDeleteOperations(linkKind, { prior, found: { state: "present", facts: { kind: "file" } } }),
  ).toEqual([]);
  expect(
    buildDeleteOperations(linkKind, {
      prior,
      found: { state: "present", facts: { kind: "link", target: "y" } },
    }),
  ).toHaveLength(1);
  expect(buildDeleteOperations(linkKind, { prior, found: { state: "absent" } })).toEqual([]);
  const hard = { ...prior, kind: "hard" };
  expect(
    buildDeleteOperations(linkKind, { prior: hard, found: { state: "present", facts: { kind: "same" } } }),
  ).toMatchObject([{ purpose: "remove the link /srv/link" }]);
  expect(
    buildDeleteOperations(linkKind, { prior: hard, found: { state: "present", facts: { kind: "file" } } }),
  ).toMatchObject([{ script: { text: `printf ${keptResponse}` } }]);
});

test("requires an absolute target for a hard link", () => {
  const object = { path: "/srv/link", target: "x", kind: "hard" };
  expect(validateConfig(linkKind, object)).toMatchObject([{ summary: "Invalid hard link target" }]);
  expect(validateConfig(linkKind, { ...object, target: "/x" })).toEqual([]);
  expect(validateConfig(linkKind, { ...object, kind: null })).toEqual([]);
});

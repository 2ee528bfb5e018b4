import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { removeWithContents } from "../../../src/resources/framework/directories/remove-tree.ts";

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

describe.each(shells)("with %s", (program, ...args) => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "conn3x-tree-"));
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  /**
   * Runs the removal with a fake mount table that includes `points`, which must be escaped as in /proc/self/mountinfo.
   */
  const remove = (path: string, points: readonly string[] = []) => {
    const list = join(root, "mountinfo");
    const mounted = ["/", "/proc", ...points];
    writeFileSync(list, mounted.map((at) => `22 1 8:2 / ${at} rw - ext4 /dev/sda rw\n`).join(""));
    const text = removeWithContents(path).text.replaceAll("/proc/self/mountinfo", list);
    return spawnSync(program!, args, { input: text, encoding: "utf8" });
  };
  const createTree = (name: string) => {
    mkdirSync(join(root, name, "in"), { recursive: true });
    writeFileSync(join(root, name, "in/data"), "x");
    return join(root, name);
  };

  test("removes the whole tree if it contains no mount point", () => {
    const path = createTree("a b");
    expect(remove(path, [`${root}/a`, `${root}/a\\040bc`, `${root}/other/in`])).toMatchObject({
      status: 0,
      stdout: "",
      stderr: "",
    });
    expect(existsSync(path)).toBe(false);
    expect(remove(path)).toMatchObject({ status: 0, stderr: "" });
  });

  test.each([
    ["below the directory", "plain", "plain/in", "plain/in"],
    ["at the directory itself", "plain", "plain", "plain"],
    ["whose path has a space and a backslash", "a b\\c", "a\\040b\\134c/in", "a b\\c/in"],
    ["whose path has a tab", "a\tb", "a\\011b/in", "a\tb/in"],
    ["whose path has glob characters", "a*[b]", "a*[b]/in", "a*[b]/in"],
  ])("deletes nothing and reports a mount point %s", (_, name, point, shown) => {
    const path = createTree(name);
    const { status, stderr } = remove(path, [`${root}/${point}`]);
    expect(status).toBe(1);
    expect(stderr).toContain(`${root}/${shown}\n`);
    expect(existsSync(join(path, "in/data"))).toBe(true);
  });

  test("detects a mount point when the path contains a symbolic link and trailing slashes", () => {
    createTree("real/dir");
    symlinkSync("real", join(root, "link"));
    expect(remove(`${root}/link/dir//`, [`${root}/real/dir/in`])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("because of these mount points"),
    });
    expect(existsSync(join(root, "real/dir/in/data"))).toBe(true);
  });

  test.runIf(process.getuid?.() === 0).each([
    ["keeps root's directory if another user owns the parent", "home/dir", "home", false],
    ["removes a directory that belongs to the owner of the parent", "home/dir", "home home/dir", true],
    ["removes a directory that belongs to a third user", "home/dir", "home home/dir:65532", true],
    ["keeps root's directory inside a user's directory", "home/dir/in", "home home/dir", false],
    ["removes root's directory if only root can rename it", "dir", "", true],
  ])("with a private directory, %s", (_, secretDirectory, owned, isRemoved) => {
    const path = createTree(secretDirectory.split("/").slice(0, 2).join("/"));
    mkdirSync(join(root, secretDirectory), { recursive: true });
    writeFileSync(join(root, secretDirectory, "secret"), "x");
    chmodSync(join(root, secretDirectory), 0o700);
    for (const one of owned.split(" ").filter((name) => name !== "")) {
      const [name, user = "65533"] = one.split(":");
      chownSync(join(root, name!), Number(user), Number(user));
    }
    const { status, stderr } = remove(path);
    expect([status === 0, existsSync(join(root, secretDirectory, "secret"))], stderr).toEqual([
      isRemoved,
      !isRemoved,
    ]);
    if (!isRemoved) expect(stderr).toContain("the user 65533 can modify");
  });
});

/** Tests the script of `conn3x fetch` in a world-writable directory, which simulates a directory of another user. */
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { buildFetchScript } from "../../../src/host/ssh/files/fetch-files.ts";

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

const files = `root=$PWD; mkdir -p private user/dir; chmod 777 user
  echo SECRET >private/log; echo first >user/dir/log; echo last >user/z; chmod 600 user/z`;

/** Runs `attack` once, right after the script has checked that the entry `name` is readable. */
const afterCheck = (name: string, attack: string): string => `check() {
    command [ "$@" || return
    case "$1 $2" in "-r "*/${name}) (cd "$root" && mkdir attacked && ${attack}) ;; esac
    return 0
  }
  alias [=check`;

describe.concurrent.each(shells)("with %s", { timeout: 30_000 }, (program, ...args) => {
  async function fetch(path: string, setup = ""): Promise<string> {
    const cwd = realpathSync(mkdtempSync(join(tmpdir(), "send-files-")));
    const { text } = buildFetchScript(" ", path.startsWith("/") ? path : join(cwd, path));
    try {
      const script = [files, setup, text].join("\n");
      const { stdout } = await promisify(execFile)(program, [...args, "-c", script], {
        cwd,
        timeout: 25_000,
      });
      return stdout.replaceAll(`${cwd}/`, "");
    } finally {
      rmSync(cwd, { recursive: true });
    }
  }

  test.each([
    ["a link in a parent directory", "ln -s ../private user/a", "user/a/log", "user/a/log -untrusted"],
    ["a link that a glob passes through", "ln -s ../private user/a", "user/a*/*", "user/a/log -untrusted"],
    [
      "a link behind a trusted link",
      "ln -s ../private/log user/a; ln -s user/a own",
      "own",
      "own -untrusted",
    ],
    ["a hard link", "ln private/log user/a", "user/a", "user/a -unsafe"],
  ])("does not follow %s", async (_, setup, path, expected) => {
    expect(await fetch(path, setup)).toBe(`${expected}\n -done\n`);
  });

  const swapDirectory = "mv user/dir old && ln -s ../private user/dir";
  test.each([
    ["a file becomes a link", "log", "ln -sf ../../private/log user/dir/log", "user/dir/log -unsafe"],
    ["a file becomes a FIFO", "log", "rm user/dir/log && mkfifo user/dir/log", "user/dir/log -unsafe"],
    ["a directory becomes a link", "dir", swapDirectory, "user/dir -unsafe"],
    ["a parent directory becomes a link", "log", swapDirectory, "user/dir/log -file\nfirst\n -end"],
  ])("continues after %s during the copy", async (_, name, attack, expected) => {
    const output = await fetch("user", afterCheck(name, attack));
    expect(output).toContain(`${expected}\nuser/z -file\nlast\n -end\n -done\n`);
    expect(output).not.toContain("SECRET");
  });

  test.each(["own", "own/log"])("follows the trusted link in %s", async (path) => {
    expect(await fetch(path, "ln -s user/dir own")).toContain("own/log -file\nfirst\n -end\n");
  });

  test.runIf(process.platform === "linux").each([
    ["/proc/mounts", " /proc proc "],
    ["/proc/self/root/etc/passwd", "passwd -unreadable"],
  ])("handles the kernel's links in %s", async (path, expected) => {
    expect(await fetch(path)).toContain(expected);
  });
});

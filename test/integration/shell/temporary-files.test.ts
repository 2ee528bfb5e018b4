import { execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  sweepDirectory,
  sweepParentDirectories,
  temporaryFamily,
} from "../../../src/host/shell/temporary-files.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sweep-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Returns the ID of a process that has already exited. */
const exitedPid = (): string => execFileSync("/bin/sh", ["-c", "echo $$"], { encoding: "utf8" }).trim();
const temporaryFileName = (path: string, pid: string | number) =>
  `.conn3x-${temporaryFamily(path)}-0123abcd-89abcdef-${pid}`;
const createFile = (name: string, secondsAgo = 0) => {
  writeFileSync(join(root, name), "half a fi");
  const then = Date.now() / 1000 - secondsAgo;
  utimesSync(join(root, name), then, then);
};

const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
  ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
);

describe.each(shells)("with %s", (program, ...args) => {
  const run = (text: string) => {
    const { status, stdout, stderr } = spawnSync(program!, args, { input: text, encoding: "utf8" });
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
    return readdirSync(root).sort();
  };

  test("removes the temporary files that an exited process left for the same path", () => {
    createFile(temporaryFileName(join(root, "config"), exitedPid()));
    symlinkSync("nowhere", join(root, temporaryFileName(join(root, "config"), exitedPid())));
    createFile("config");
    expect(run(sweepParentDirectories([join(root, "other"), join(root, "config")]).text)).toEqual(["config"]);
  });

  test("removes the temporary files of other paths only if they are older than a minute", () => {
    const [young, old] = [
      temporaryFileName("/elsewhere/young", exitedPid()),
      temporaryFileName("/elsewhere/old", exitedPid()),
    ];
    createFile(young);
    createFile(old, 130);
    expect(run(sweepDirectory(root).text)).toEqual([young]);
  });

  test("keeps a temporary file whose writer is still running", () => {
    const writer = spawn("sleep", ["20"], { stdio: "ignore" });
    try {
      const name = temporaryFileName(join(root, "config"), writer.pid!);
      createFile(name, 3600);
      expect(run(sweepParentDirectories([join(root, "config")]).text)).toEqual([name]);
    } finally {
      writer.kill();
    }
  });

  test("keeps entries that only resemble temporary files", () => {
    const family = temporaryFamily(join(root, "config"));
    const names = [
      `.conn3x-${family}`,
      `.conn3x-${family}-0123abcd-89abcdef-`,
      `.conn3x-${family}-0123abcd-89abcdef-1x`,
      `.conn3x-${family}-0123abcd-notes.md-99999`,
      ".conn3x-notes",
      "conn3x",
    ].sort();
    for (const name of names) createFile(name, 3600);
    const directory = temporaryFileName(join(root, "config"), exitedPid());
    mkdirSync(join(root, directory));
    expect(run(sweepParentDirectories([join(root, "config")]).text)).toEqual([...names, directory].sort());
  });

  test.runIf(process.getuid?.() === 0)(
    "removes another user's temporary file only when running as root",
    () => {
      const name = temporaryFileName(join(root, "config"), exitedPid());
      createFile(name, 3600);
      execFileSync("chmod", ["777", root]);
      const text = sweepParentDirectories([join(root, "config")]).text;
      spawnSync("setpriv", ["--reuid", "65534", "--clear-groups", program!, ...args], { input: text });
      expect(readdirSync(root)).toEqual([name]);
      expect(run(text)).toEqual([]);
    },
  );

  /** Creates the staging directory of a killed run, and returns the path of its inner directory. */
  const createStaging = (mode: string) => {
    const name = temporaryFileName(join(root, "config"), exitedPid());
    const inner = join(root, name, name);
    mkdirSync(join(inner, "0/.hidden/-a b"), { recursive: true });
    mkdirSync(join(root, "victim"));
    for (const directory of [join(inner, "0/.hidden/-a b"), join(root, "victim")])
      writeFileSync(join(directory, "data"), "");
    symlinkSync(join(root, "victim"), join(inner, "0/link"));
    execFileSync("chmod", [mode, join(root, name), inner]);
    return inner;
  };

  test.each(["0700", "2700"])("removes a staging directory with mode %s without rm -r", (mode) => {
    createStaging(mode);
    const rm = `#!/bin/sh\ncase $1 in -*r*) exec /bin/rm ${root}/victim/data ;; esac\nexec /bin/rm "$@"\n`;
    writeFileSync(join(root, "rm"), rm, { mode: 0o755 });
    const { text } = sweepParentDirectories([join(root, "config")]);
    expect(run(`PATH=${root}:$PATH\n${text}`)).toEqual(["rm", "victim"]);
    expect(readdirSync(join(root, "victim"))).toEqual(["data"]);
  });

  test.runIf(process.getuid?.() === 0)("keeps a staging directory that another user has forged", () => {
    const inner = createStaging("0700");
    execFileSync("chown", ["65534", inner]);
    run(sweepParentDirectories([join(root, "config")]).text);
    expect(readdirSync(join(inner, "0")).sort()).toEqual([".hidden", "link"]);
  });

  test("handles paths in the root directory and paths with special characters", () => {
    const odd = join(root, 'it\'s "a" $(dir)\nof mine');
    mkdirSync(odd);
    writeFileSync(join(odd, temporaryFileName(join(odd, "x"), exitedPid())), "");
    run(sweepParentDirectories([join(odd, "x"), "/conn3x-no-such-file"]).text);
    expect(readdirSync(odd)).toEqual([]);
  });
});

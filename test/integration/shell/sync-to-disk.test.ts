/** Checks that a write fails if the storage reports an error during the sync, but not if a tool lacks an option. */
import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { largeFileBytes } from "../../../src/host/shell/large-file-hashes.ts";
import { putScript } from "../../../src/host/shell/put-file-script.ts";
import { raw, type Script } from "../../../src/host/shell/script.ts";
import { buildApplyOperations } from "../../../src/resources/framework/step-lifecycle.ts";
import { present, testObject } from "../../../src/resources/framework/testing/test-object.ts";
import { archiveKind } from "../../../src/resources/software/archive/archive.ts";
import { uploadPath } from "../../../src/resources/software/archive/install.ts";

/** Returns a script that replaces the content of `ROOT/target/file` with "new". */
type Writer = (root: string) => Script;

const sha256 = hash("sha256", "new");

const put =
  (size: number, inPlace = false): Writer =>
  (root) =>
    putScript(
      { path: `${root}/target/file`, follow: false, inPlace, content: { sha256, size } },
      raw("printf new"),
      "00000000",
    );

const extract: Writer = (root) => {
  const manifest = `${root}/manifest`;
  const pack = `mkdir source && printf new >source/file && tar -cf ${uploadPath(manifest)} -C source file`;
  execFileSync("sh", ["-c", pack], { cwd: root });
  const operations = buildApplyOperations(archiveKind, {
    object: testObject(archiveKind, {
      path: `${root}/target`,
      source: "app.tar",
      source_sha256: sha256,
      differing: [],
    }),
    found: present({ manifest, differing: [] }),
  });
  return operations.findLast((operation) => operation.do === "script")!.script;
};

/**
 * Runs a writer with wrappers for `dd` and `sync`.
 * @param failing a `case` pattern for the calls that print `message` and fail, matched against `NUMBER TOOL ARGUMENTS`
 */
function write(writer: Writer, failing: string, message: string) {
  const root = mkdtempSync(join(tmpdir(), "conn3x-sync-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const directory of ["bin", "target"]) mkdirSync(join(root, directory));
  writeFileSync(join(root, "target/file"), "old");
  for (const tool of ["dd", "sync"]) {
    const text = `#!/bin/sh
[ "$1" != --version ] || exit
echo "${tool} $#" >>${root}/calls
case "$(wc -l <${root}/calls) ${tool} $*" in ${failing}) printf '${tool}: ${message}\\n0+0 records in\\n' >&2; exit 1 ;; esac`;
    writeFileSync(join(root, "bin", tool), text, { mode: 0o755 });
  }
  const env = { PATH: `${root}/bin:${process.env.PATH}` };
  const { status, stderr } = spawnSync("sh", { input: writer(root).text, env, encoding: "utf8" });
  const read = (name: string) => readFileSync(join(root, name), "utf8");
  const left = execFileSync("ls", ["-A", join(root, "target")], { encoding: "utf8" });
  return { status, stderr, left, content: read("target/file"), lastCall: read("calls").split("\n").at(-2) };
}

describe.each<[string, Writer]>([
  ["a small file", put(3)],
  ["a large file", put(largeFileBytes)],
  ["a file that is written in place", put(3, true)],
  ["an archive", extract],
])("%s", (_, writer) => {
  // Only the first call fails, because Linux reports a failed write only once.
  test.each(["Input/output error", "I/O error", "No space left on device", "Disk quota exceeded"])(
    "keeps the old content after %s",
    (message) => {
      const stderr = expect.stringMatching(`^\\w+: ${message}\n$`);
      expect(write(writer, "'1 '*", message)).toMatchObject({
        status: 1,
        stderr,
        content: "old",
        left: "file\n",
      });
    },
  );

  test.each(["invalid option", "Invalid argument"])("syncs all file systems after %s", (message) => {
    const result = write(writer, "*' dd '* | *' sync '?*", message);
    expect(result).toMatchObject({ status: 0, stderr: "", content: "new", lastCall: "sync 0" });
  });
});

test("fails if the sync after an overwrite fails", () => {
  expect(write(put(3, true), "'2 '*", "Input/output error")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("dd: Input/output error"),
  });
});

test("syncs only the file if dd cannot open it", () => {
  const result = write(put(3), "*' dd '*", "Permission denied");
  expect(result).toMatchObject({ status: 0, content: "new", lastCall: "sync 1" });
});

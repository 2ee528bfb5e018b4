import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { renameOver } from "../../../src/host/shell/replace-by-rename.ts";

/** Acts like the mv of uutils 0.0.17 after a user has made rename(2) fail: it copies by name. */
const copyingMv = `#!/bin/sh
[ "$1" != --version ] || exec echo 'mv 0.0.17'
cat "$3" >"$4"
`;

test.each([
  ["replaces a link", "link", 0],
  ["fails on a directory", "bin", 1],
])("in a shared directory, %s without the mv of uutils", (_, name, status) => {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-rename-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  mkdirSync(join(cwd, "bin"));
  writeFileSync(join(cwd, "bin/mv"), copyingMv, { mode: 0o755 });
  for (const file of ["new", "victim"]) writeFileSync(join(cwd, file), file);
  symlinkSync("victim", join(cwd, "link"));
  const input = `set -e; PATH=$PWD/bin:$PATH c3x_shared=y\n${renameOver.text}\nc3x_rename ./new ./${name}`;
  expect(spawnSync("/bin/sh", { input, cwd }).status).toBe(status);
  const contents = ["victim", "link"].map((file) => readFileSync(join(cwd, file), "utf8"));
  expect(contents).toEqual(["victim", status === 0 ? "new" : "victim"]);
});

test.each([
  ["Perl", "perl"],
  ["Python", "python3"],
  ["mv --no-copy", "mv"],
])("in a shared directory, renames with %s and stops at the first failure", (_, program) => {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-rename-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  mkdirSync(join(cwd, "bin"));
  // GNU mv has --no-copy only since 9.2.
  const dropOption = '[ "$1" != --no-copy ] || exit 0; [ "$2" = --no-copy ] || exit 1; set -- "$1" "$4" "$5"';
  const wrapper = `#!/bin/sh\n${program === "mv" ? dropOption : ""}\nPATH=$REAL_PATH exec ${program} "$@"\n`;
  writeFileSync(join(cwd, "bin", program), wrapper, { mode: 0o755 });
  for (const file of ["new", "later", "victim"]) writeFileSync(join(cwd, file), file);
  symlinkSync("victim", join(cwd, "link"));
  const input = `export REAL_PATH="$PATH" PATH="$PWD/bin"\n${renameOver.text}
c3x_rename_shared ./new ./link ./missing ./other ./later ./victim`;
  expect(spawnSync("/bin/sh", { input, cwd }).status).not.toBe(0);
  expect(["victim", "link"].map((file) => readFileSync(join(cwd, file), "utf8"))).toEqual(["victim", "new"]);
});

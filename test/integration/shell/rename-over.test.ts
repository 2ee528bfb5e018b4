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
  ["fails", "", 1, "victim"],
  ["runs GNU mv if the caller allows a copy", "copy", 0, "new"],
])("after EXDEV in a shared directory, %s", (_, option, status, content) => {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-rename-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  writeFileSync(join(cwd, "mv"), copyingMv.replace("0.0.17", "(GNU coreutils) 9.1"), { mode: 0o755 });
  writeFileSync(join(cwd, "perl"), "#!/bin/sh\nexit 18\n", { mode: 0o755 });
  for (const file of ["new", "victim"]) writeFileSync(join(cwd, file), file);
  const input = `set -e; PATH=$PWD:$PATH c3x_shared=y\n${renameOver.text}\nc3x_rename ./new ./victim ${option}`;
  expect(spawnSync("/bin/sh", { input, cwd }).status).toBe(status);
  expect(readFileSync(join(cwd, "victim"), "utf8")).toBe(content);
});

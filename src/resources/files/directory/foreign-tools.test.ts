/** Only GNU's recursive deletion is safe in a tree that another user is changing. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeWithContents } from "../../framework/directories/remove-tree.ts";
import { removeExtra } from "./purge.ts";

const purge = (path: string) => removeExtra({ path, managed: null, keep: null });

/** Accepts GNU's options, but deletes by path after a user has replaced `tree/in` with a link to `victim`. */
const standIn = (root: string, tool: string, recursion: string, version: string) => `#!/bin/sh
case " $* " in
  ' --version ') ${version}; exit ;;
  ${recursion}) exec /bin/rm -f ${root}/victim/data ;;
esac
PATH=\${PATH#*:} exec ${tool} "$@"
`;

test.each([
  ["the rm of uutils", "rm", "*' -rf '*", "echo 'rm 0.0.30'", removeWithContents],
  ["the rm of newer uutils", "rm", "*' -rf '*", "echo 'rm (uutils coreutils) 0.2.2'", removeWithContents],
  ["the find of BusyBox", "find", "*' -depth '*' -delete '", "false", purge],
  ["the find of uutils", "find", "*' -depth '*' -delete '", "echo 'find (Rust) 0.8.0'", purge],
])("does not delete a tree recursively with %s", (_, tool, recursion, version, remove) => {
  const root = mkdtempSync(join(tmpdir(), "conn3x-tools-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const directory of ["tree/in", "victim", "bin"]) {
    mkdirSync(join(root, directory), { recursive: true });
    writeFileSync(join(root, directory, "data"), "");
  }
  writeFileSync(join(root, "bin", tool), standIn(root, tool, recursion, version), { mode: 0o755 });
  const env = { ...process.env, PATH: `${root}/bin:${process.env.PATH}` };
  const { status, stderr } = spawnSync("/bin/sh", { input: remove(join(root, "tree")).text, env });
  expect([status, String(stderr)]).toEqual([0, ""]);
  expect(["tree/in", "victim/data"].filter((name) => existsSync(join(root, name)))).toEqual(["victim/data"]);
});

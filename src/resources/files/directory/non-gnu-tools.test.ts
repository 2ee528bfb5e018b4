/**
 * Tests that recursive deletion is only delegated to GNU tools. Other implementations are unsafe in a tree that another
 * user is modifying.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { originalPath } from "../../../../test/support/original-path.ts";
import { removeWithContents } from "../../framework/directories/remove-tree.ts";
import { removeExtraEntries } from "./purge.ts";

const purge = (path: string) => removeExtraEntries({ path, managed: null, keep: null });

/**
 * Returns a fake tool that accepts GNU's options, but behaves as if it had followed a link from `tree/in` to `victim`
 * while deleting.
 */
const buildFakeTool = (root: string, tool: string, recursion: string, version: string) => `#!/bin/sh
case " $* " in
  ' --version ') ${version}; exit ;;
  ${recursion}) exec /bin/rm -f ${root}/victim/data ;;
esac
${originalPath} exec ${tool} "$@"
`;

test.runIf(process.platform === "linux").each([
  ["rm from uutils", "rm", "*' -rf '*", "echo 'rm 0.0.30'", removeWithContents],
  ["rm from a newer uutils", "rm", "*' -rf '*", "echo 'rm (uutils coreutils) 0.2.2'", removeWithContents],
  ["find from BusyBox", "find", "*' -depth '*' -delete '", "false", purge],
  ["find from uutils", "find", "*' -depth '*' -delete '", "echo 'find (Rust) 0.8.0'", purge],
])("does not use the recursive deletion of %s", (_, tool, recursion, version, remove) => {
  const root = mkdtempSync(join(tmpdir(), "conn3x-tools-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const directory of ["tree/in", "victim", "bin"]) {
    mkdirSync(join(root, directory), { recursive: true });
    writeFileSync(join(root, directory, "data"), "");
  }
  writeFileSync(join(root, "bin", tool), buildFakeTool(root, tool, recursion, version), { mode: 0o755 });
  const env = { ...process.env, PATH: `${root}/bin:${process.env.PATH}` };
  const { status, stderr } = spawnSync("/bin/sh", { input: remove(join(root, "tree")).text, env });
  expect([status, String(stderr)]).toEqual([0, ""]);
  expect(["tree/in", "victim/data"].filter((name) => existsSync(join(root, name)))).toEqual(["victim/data"]);
});

import { spawnSync } from "node:child_process";
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readProcessIdentity } from "./process-identity.ts";
import { makeRunDirectory, makeShortRunDirectory } from "./run-directory.ts";

let parent: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), "conn3x-test-"));
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

const createLeftover = (name: string, owner?: object): string => {
  const directory = join(parent, name);
  mkdirSync(directory);
  writeFileSync(join(directory, "plan"), "secret");
  if (owner !== undefined) writeFileSync(join(directory, "owner.json"), JSON.stringify(owner));
  return directory;
};

test("creates a private directory that can safely be removed twice", async () => {
  const { path, remove } = await makeRunDirectory([parent]);
  expect(statSync(path).mode & 0o777).toBe(0o700);
  remove();
  remove();
  expect(existsSync(path)).toBe(false);
});

test("removes the directories of exited processes and keeps all others", async () => {
  const here = await readProcessIdentity(process.pid);
  const { pid } = spawnSync("true");
  const killed = createLeftover("conn3x-run-killed", { ...here, pid });
  const others = [
    createLeftover("conn3x-run-running", here),
    createLeftover("conn3x-run-elsewhere", { ...here, pid, namespace: "pid:[1]" }),
    createLeftover("conn3x-run-nobodys"),
    createLeftover("conn3x-runs", { ...here, pid }),
  ];
  const running = await makeRunDirectory([parent]);
  await makeRunDirectory([parent]);
  expect(existsSync(killed)).toBe(false);
  expect([...others, running.path].filter(existsSync)).toEqual([...others, running.path]);
});

test.runIf(process.platform === "linux")(
  "removes the directory of a process whose PID has been reused",
  async () => {
    const here = await readProcessIdentity(process.pid);
    const reused = createLeftover("conn3x-run-reused", { ...here, started: "1" });
    await makeRunDirectory([parent]);
    expect(existsSync(reused)).toBe(false);
  },
);

test("removes a directory without an owner file only after an hour", async () => {
  const now = Date.now() / 1000;
  const [making, old] = [createLeftover("conn3x-run-making"), createLeftover("conn3x-run-old")];
  utimesSync(making, now, now - 60);
  utimesSync(old, now, now - 7200);
  await makeRunDirectory([parent]);
  expect([making, old].map(existsSync)).toEqual([true, false]);
});

test("uses the first parent in which the directory can be created", async () => {
  const file = join(parent, "file");
  writeFileSync(file, "");
  const { path } = await makeRunDirectory([join(parent, "missing"), file, parent]);
  expect(path.startsWith(join(parent, "conn3x-run-"))).toBe(true);
  await expect(makeRunDirectory([join(parent, "missing"), file])).rejects.toThrow(/ENOENT/);
});

// Only root can change the owner of a directory.
test.skipIf(process.getuid?.() !== 0)(
  "keeps another user's directory even if its owner file names an exited process",
  async () => {
    const { pid } = spawnSync("true");
    const foreign = createLeftover("conn3x-run-theirs", { ...(await readProcessIdentity(process.pid)), pid });
    chownSync(foreign, 65534, 65534);
    await makeRunDirectory([parent]);
    expect(existsSync(foreign)).toBe(true);
  },
);

const createdPaths: string[] = [];
afterEach(() => {
  vi.unstubAllEnvs();
  for (const path of createdPaths.splice(0)) rmSync(path, { recursive: true, force: true });
});

const findChosenParent = async (runtimeDirectory: string): Promise<string> => {
  vi.stubEnv("XDG_RUNTIME_DIR", runtimeDirectory);
  vi.stubEnv("TMPDIR", "/tmp");
  const { path } = await makeShortRunDirectory();
  createdPaths.push(path);
  return dirname(path);
};

test("uses XDG_RUNTIME_DIR if it exists and its path is short enough", async () => {
  const runtime = mkdtempSync("/tmp/c-");
  createdPaths.push(runtime);
  expect(await findChosenParent(runtime)).toBe(runtime);
  expect(await findChosenParent(join(runtime, "missing"))).toBe("/tmp");
  expect(await findChosenParent(`/${"é".repeat(31)}`)).toBe("/tmp");
  expect(await findChosenParent("")).toBe("/tmp");
});

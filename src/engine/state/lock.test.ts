import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type ProcessIdentity, readProcessIdentity } from "../../platform/files/process-identity.ts";
import { lockPath } from "../../platform/files/state-paths.ts";
import { lockState } from "./lock.ts";
import type { LockInfo } from "./lock-info.ts";

let folder: string;
let statePath: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-lock-"));
  statePath = join(folder, "terraform.tfstate");
});
afterEach(() => rmSync(folder, { recursive: true }));

const request = (timeout = 0) => ({ statePath, operation: "OperationTypePlan", timeout });

/** A lock as OpenTofu's `local` backend writes it. */
const tofuLock: LockInfo = {
  ID: "1eeacf51-7a70-eb10-f305-43d515b5ea70",
  Operation: "OperationTypeApply",
  Info: "",
  Who: "somebody@elsewhere",
  Version: "1.12.6",
  Created: "2026-11-29T23:31:23.947395406Z",
  Path: "terraform.tfstate",
};

test("excludes other runs until the lock is released, and leaves no files behind", async () => {
  const { lock } = await lockState(request());
  const second = await lockState(request());
  expect(second.lock).toBeUndefined();
  expect(second.problem?.summary).toBe("Error acquiring the state lock");
  expect(second.problem?.detail).toContain(`conn3x force-unlock ${lock!.info.ID}" or delete `);
  await lock!.release();
  const third = await lockState(request());
  expect(third.lock).toBeDefined();
  await third.lock!.release();
  expect(readdirSync(folder)).toEqual([]);
});

test("records the operation and the Conn3x version in the lock", async () => {
  const { lock } = await lockState(request());
  const { problem } = await lockState(request());
  expect(problem?.detail).toContain("Operation: plan\n");
  expect(problem?.detail).toMatch(/Version: {3}Conn3x \d+\.\d+\.\d+/);
  const written = JSON.parse(readFileSync(lockPath(statePath), "utf8"));
  expect(written).toMatchObject({ Operation: "OperationTypePlan", Path: statePath });
  expect(written).toEqual(lock!.info);
});

test("grants the lock to exactly one of many concurrent callers", async () => {
  const all = await Promise.all(Array.from({ length: 20 }, () => lockState(request())));
  expect(all.filter(({ lock }) => lock !== undefined)).toHaveLength(1);
});

test("grants the lock to a waiting caller after it is released", async () => {
  const { lock } = await lockState(request());
  const waiting = lockState(request(5000));
  await lock!.release();
  expect((await waiting).lock).toBeDefined();
});

test("respects an OpenTofu lock and reports its holder", async () => {
  writeFileSync(lockPath(statePath), JSON.stringify(tofuLock));
  const { problem } = await lockState(request());
  expect(problem?.detail).toContain("Who:       somebody@elsewhere");
  expect(problem?.detail).toContain("Operation: apply\n");
  expect(existsSync(lockPath(statePath))).toBe(true);
});

/** Checks whether a lock that is held by the given process can be taken over. */
async function canTakeOverLock(identity: ProcessIdentity): Promise<boolean> {
  writeFileSync(lockPath(statePath), JSON.stringify({ ...tofuLock, Process: identity }));
  return (await lockState(request())).lock !== undefined;
}

test("takes over the lock of a process that has exited", async () => {
  const { pid } = spawnSync("true");
  expect(await canTakeOverLock({ ...(await readProcessIdentity(process.pid)), pid })).toBe(true);
});

test.runIf(process.platform === "linux")(
  "takes over the lock of a process whose PID has been reused",
  async () => {
    expect(await canTakeOverLock({ ...(await readProcessIdentity(process.pid)), started: "1" })).toBe(true);
  },
);

test("takes over a lock from before the last reboot", async () => {
  const machineId = (await readProcessIdentity(process.pid)).machineId;
  const before = { ...(await readProcessIdentity(process.pid)), boot: "another" };
  expect(await canTakeOverLock(before)).toBe(machineId !== "");
});

test("does not take over the lock of a running process or of one that cannot be checked", async () => {
  const running = await readProcessIdentity(process.pid);
  const { pid } = spawnSync("true");
  const gone = { ...running, pid };
  for (const identity of [
    running,
    { ...gone, boot: "another", machineId: "another" },
    { ...gone, boot: "another", machineId: "" },
    { ...gone, namespace: "pid:[1]" },
  ]) {
    expect(await canTakeOverLock(identity)).toBe(false);
  }
});

test.each(["", "null", "7", "{"])("treats a lock file that contains %j as held", async (text) => {
  writeFileSync(lockPath(statePath), text);
  const { problem } = await lockState(request());
  expect(problem?.summary).toBe("Error acquiring the state lock");
  expect(problem?.detail).toContain(`no longer running, delete ${lockPath(statePath)}.`);
});

test("treats an unreadable lock file as held", async () => {
  mkdirSync(lockPath(statePath));
  expect((await lockState(request())).problem?.detail).toContain("does not identify the lock holder");
});

test("does not remove another process's lock on release", async () => {
  const { lock } = await lockState(request());
  writeFileSync(lockPath(statePath), JSON.stringify(tofuLock));
  await lock!.release();
  expect(JSON.parse(readFileSync(lockPath(statePath), "utf8"))).toEqual(tofuLock);
});

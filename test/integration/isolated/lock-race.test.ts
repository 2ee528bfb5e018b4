/** Tests that exactly one process takes over a stale lock, however the file operations of the processes interleave. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { lockState, type StateFileLock } from "../../../src/engine/state/lock.ts";
import { readProcessIdentity } from "../../../src/platform/files/process-identity.ts";
import { lockPath } from "../../../src/platform/files/state-paths.ts";

/** A hook that runs before each file operation. */
const fileHook = vi.hoisted(() => ({ wait: async (): Promise<void> => undefined }));

vi.mock("node:fs", async (original) => {
  const files = await original<typeof import("node:fs")>();
  const waiting = Object.entries(files.promises).map(([name, work]) => [
    name,
    typeof work !== "function"
      ? work
      : async (...given: unknown[]) => {
          await fileHook.wait();
          return (work as (...given: unknown[]) => unknown)(...given);
        },
  ]);
  return { ...files, promises: Object.fromEntries(waiting) };
});

let folder: string;
let statePath: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-lock-"));
  statePath = join(folder, "terraform.tfstate");
});
afterEach(() => {
  fileHook.wait = async () => undefined;
  rmSync(folder, { recursive: true });
});

const request = () => ({ statePath, operation: "OperationTypePlan", timeout: 0 });

async function writeStaleLock(path: string): Promise<void> {
  const { pid } = spawnSync("true");
  const identity = { ...(await readProcessIdentity(process.pid)), pid };
  writeFileSync(path, JSON.stringify({ ID: "gone", Operation: "apply", Process: identity }));
}

test("exactly one contender acquires a stale lock, and the lock file names that contender", async () => {
  const pauses = fc.array(fc.nat(12), { minLength: 20, maxLength: 120 });
  const starts = fc.array(fc.nat(60), { minLength: 2, maxLength: 5 });
  await fc.assert(
    fc.asyncProperty(pauses, starts, async (pauses, starts) => {
      await writeStaleLock(lockPath(statePath));
      let next = 0;
      fileHook.wait = () => ticks(pauses[next++ % pauses.length]!);
      const results = await Promise.all(
        starts.map(async (start) => {
          await ticks(start);
          return lockState(request());
        }),
      );
      fileHook.wait = async () => undefined;
      const locks = results.flatMap(({ lock }) => (lock === undefined ? [] : [lock]));
      expect(locks).toHaveLength(1);
      expect(JSON.parse(readFileSync(lockPath(statePath), "utf8")).ID).toBe(locks[0]!.info.ID);
      await locks[0]!.release();
      expect(readdirSync(folder)).toEqual([]);
    }),
    { numRuns: 60 },
  );
});

async function ticks(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve));
}

test("a process that was killed during a takeover does not block the lock", async () => {
  await writeStaleLock(lockPath(statePath));
  await writeStaleLock(`${lockPath(statePath)}.takeover`);
  const { lock } = await lockState(request());
  expect(lock).toBeDefined();
  await lock!.release();
  expect(readdirSync(folder)).toEqual([]);
});

test("reports the lock ID of a process whose takeover is in progress", async () => {
  await writeStaleLock(lockPath(statePath));
  const other: StateFileLock | undefined = (
    await lockState({ ...request(), statePath: join(folder, "other") })
  ).lock;
  writeFileSync(`${lockPath(statePath)}.takeover`, JSON.stringify(other!.info));
  const { problem } = await lockState(request());
  expect(problem?.detail).toContain(other!.info.ID);
});

/** Checks each lock helper against Python's `lockf`, which takes the same kind of record lock as OpenTofu. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lockHelpers } from "../../../src/platform/process/lock-helpers.ts";
import { openLocked } from "../../../src/platform/process/record-lock.ts";

const lockf = 'import fcntl, sys; fcntl.lockf(open(sys.argv[1], "r+"), fcntl.LOCK_EX | fcntl.LOCK_NB)';

test.each(lockHelpers.map((helper) => [helper[0], helper] as const))(
  "%s takes a lock that lasts until the file is closed",
  async (_, helper) => {
    const folder = mkdtempSync(join(tmpdir(), "conn3x-lock-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, "file");
    writeFileSync(path, "");
    const tryLockf = () => spawnSync("python3", ["-c", lockf, path], { encoding: "utf8" });
    const file = (await openLocked(path, helper)) as FileHandle;
    expect(await openLocked(path, helper)).toBe("busy");
    expect(tryLockf().stderr).toContain("BlockingIOError");
    await file.close();
    expect(tryLockf().status).toBe(0);
  },
);

/** Tests how often the controller reads a file for its hash. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { hashFile } from "../../../src/core/read/hash-file.ts";
import { readChunksSync } from "../../../src/platform/files/read-regular.ts";

vi.mock("../../../src/platform/files/read-regular.ts", { spy: true });

let path: string;
beforeEach(() => {
  path = join(mkdtempSync(join(tmpdir(), "conn3x-hash-")), "file");
  writeFileSync(path, Buffer.alloc(5_000_000, "a"));
  vi.mocked(readChunksSync).mockClear();
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(join(path, ".."), { recursive: true });
});

const runSha256sum = (): string => execFileSync("sha256sum", [path], { encoding: "utf8" }).slice(0, 64);
const setFileAge = (ms: number) => vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + ms });

test("reads a file once for concurrent and later calls", async () => {
  setFileAge(3000);
  const hashes = [...(await Promise.all([hashFile(path), hashFile(path)])), await hashFile(path)];
  expect(hashes).toEqual(Array(3).fill(runSha256sum()));
  expect(readChunksSync).toHaveBeenCalledTimes(1);
});

test("reads a new file again, because it could change without a new timestamp", async () => {
  setFileAge(0);
  await hashFile(path);
  await hashFile(path);
  expect(readChunksSync).toHaveBeenCalledTimes(2);
});

test("detects an edit that keeps the size and the modification time", async () => {
  utimesSync(path, 1000, 1000);
  setFileAge(3000);
  await hashFile(path);
  await setTimeout(20);
  writeFileSync(path, Buffer.alloc(5_000_000, "b"));
  utimesSync(path, 1000, 1000);
  expect(await hashFile(path)).toBe(runSha256sum());
});

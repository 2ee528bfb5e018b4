import { existsSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { makeDirectory } from "./make-directory.ts";

const root = mkdtempSync(join(tmpdir(), "conn3x-make-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

test("creates missing parents and accepts an existing directory", () => {
  const path = join(root, "a/b/c");
  makeDirectory(path, 0o700);
  makeDirectory(path);
  expect(statSync(path).mode & 0o777).toBe(0o700);
  expect(statSync(join(root, "a")).mode & 0o777).toBe(0o700);
});

test("treats a symbolic link to a directory as a directory", () => {
  symlinkSync(root, join(root, "link"));
  makeDirectory(join(root, "link"));
  makeDirectory(join(root, "link/below"));
  expect(existsSync(join(root, "below"))).toBe(true);
});

test("throws if a file or a dangling link is in the way", () => {
  writeFileSync(join(root, "file"), "");
  expect(() => makeDirectory(join(root, "file"))).toThrow("EEXIST");
  expect(() => makeDirectory(join(root, "file/below"))).toThrow("ENOTDIR");
  symlinkSync("nowhere", join(root, "dangling"));
  expect(() => makeDirectory(join(root, "dangling"))).toThrow();
});

test.skipIf(!existsSync("/proc/self"))(
  "throws instead of looping if an existing parent does not allow new directories",
  () => {
    expect(() => makeDirectory("/proc/no-such-process/below")).toThrow("ENOENT");
  },
);

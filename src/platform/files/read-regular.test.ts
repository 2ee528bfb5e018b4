import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readRegular } from "./read-regular.ts";

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-read-regular-"));
});

afterEach(() => rmSync(directory, { recursive: true }));

it("reads a regular file through a symbolic link", async () => {
  writeFileSync(join(directory, "a"), "text");
  symlinkSync("a", join(directory, "link"));
  expect(String(await readRegular(join(directory, "link")))).toBe("text");
});

it.skipIf(process.platform === "win32")("rejects pipes and devices without blocking", async () => {
  execFileSync("mkfifo", [join(directory, "pipe")]);
  symlinkSync("/dev/zero", join(directory, "device"));
  for (const name of ["pipe", "device"])
    await expect(readRegular(join(directory, name))).rejects.toThrow("the path is not a regular file");
});

it("passes on the file system's error for a directory or a missing file", async () => {
  await expect(readRegular(directory)).rejects.toMatchObject({ code: "EISDIR" });
  await expect(readRegular(join(directory, "missing"))).rejects.toMatchObject({ code: "ENOENT" });
});

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { isZip, readZipEntry, withZipEntry } from "./zip.ts";

/** An empty archive, which consists only of the end of central directory record. */
const empty = Buffer.from(`504b0506${"00".repeat(18)}`, "hex");

/** A hand-assembled archive with one uncompressed entry `a` that contains `hi`. The CRC-32 of "hi" is d8932aac. */
const singleEntryArchive = Buffer.from(
  [
    "504b0304 0a00 0000 0000 0000 2100 ac2a93d8 02000000 02000000 0100 0000 61 6869",
    "504b0102 1400 0a00 0000 0000 0000 2100 ac2a93d8 02000000 02000000 0100 0000 0000 0000 0000 00000000 00000000 61",
    "504b0506 0000 0000 0100 0100 2f000000 21000000 0000",
  ]
    .join("")
    .replaceAll(" ", ""),
  "hex",
);

test("finds an entry by name and returns undefined for other names", () => {
  expect(readZipEntry(singleEntryArchive, "a")?.toString()).toBe("hi");
  expect(readZipEntry(singleEntryArchive, "b")).toBeUndefined();
});

test("reads back an added entry and preserves the existing entries", () => {
  const content = Buffer.from("reasons ".repeat(1000));
  const extended = withZipEntry(singleEntryArchive, "conn3x.json", content)!;
  expect(readZipEntry(extended, "conn3x.json")).toEqual(content);
  expect(readZipEntry(extended, "a")?.toString()).toBe("hi");
  expect(extended.length).toBeLessThan(500);
});

test("does not extract an entry whose declared size is in the gigabytes", () => {
  const huge = Buffer.from(singleEntryArchive);
  // Overwrite the entry's uncompressed size in the central directory, which starts at byte 33.
  huge.writeUInt32LE(0x7fffffff, 33 + 24);
  expect(readZipEntry(huge, "a")).toBeUndefined();
});

test("produces identical files for identical content, regardless of the time", () => {
  const content = Buffer.from("reasons");
  vi.useFakeTimers({ now: new Date("2031-02-03T04:05:06Z"), toFake: ["Date"] });
  const later = withZipEntry(singleEntryArchive, "conn3x.json", content);
  vi.useRealTimers();
  expect(withZipEntry(singleEntryArchive, "conn3x.json", content)).toEqual(later);
});

test("adds an entry to an empty archive and to an archive with a comment", () => {
  expect(readZipEntry(withZipEntry(empty, "x", Buffer.from("1"))!, "x")?.toString()).toBe("1");
  const comment = Buffer.from("said");
  const commented = Buffer.concat([singleEntryArchive, comment]);
  commented.writeUInt16LE(comment.length, singleEntryArchive.length - 2);
  const extended = withZipEntry(commented, "x", Buffer.from("1"))!;
  expect(readZipEntry(extended, "x")?.toString()).toBe("1");
  expect(extended.subarray(-4)).toEqual(comment);
});

const hasPython = spawnSync("python3", ["--version"]).status === 0;

test.skipIf(!hasPython)("produces an archive that Python's zipfile module can read", () => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-zip-"));
  try {
    writeFileSync(
      join(directory, "a.zip"),
      withZipEntry(singleEntryArchive, "conn3x.json", Buffer.from("{}"))!,
    );
    const script = "import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); print(z.testzip(), z.namelist())";
    const output = execFileSync("python3", ["-c", script, join(directory, "a.zip")], { encoding: "utf8" });
    expect(output).toBe("None ['a', 'conn3x.json']\n");
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test("finds no entries in a damaged archive or in a file that is not an archive", () => {
  for (const bytes of [Buffer.alloc(0), Buffer.from("no archive at all, but long enough to be one")]) {
    expect(isZip(bytes)).toBe(false);
    expect(readZipEntry(bytes, "a")).toBeUndefined();
    expect(withZipEntry(bytes, "a", bytes)).toBeUndefined();
  }
  const damaged = Buffer.from(singleEntryArchive);
  damaged[31] = 0x21;
  expect(readZipEntry(damaged, "a")).toBeUndefined();
  expect(isZip(singleEntryArchive.subarray(0, 60))).toBe(false);
});

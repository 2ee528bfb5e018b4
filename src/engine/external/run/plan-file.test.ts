import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { version } from "../../../core/index.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { readZipEntry, withZipEntry } from "../../../platform/files/zip.ts";
import { readEnginePlan, type SavedPlanMetadata, saveEnginePlan } from "./plan-file.ts";

/** A minimal ZIP archive that stands in for an engine's plan file. */
const archive = withZipEntry(
  Buffer.from(`504b0506${"00".repeat(18)}`, "hex"),
  "tfplan",
  Buffer.from("plan"),
)!;
const facts: SavedPlanMetadata = {
  mode: "destroy",
  isPartial: true,
  refresh: false,
  diagnostics: [{ severity: "warning", code: "test-problem", summary: "Odd", detail: "" }],
  log: { decisions: [], unread: ["a"], read: ["b"], keeps: [["c", "shared"]] },
};

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-saved-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));
const path = (name: string) => join(directory, name);
const writeTestFile = (name: string, content: Buffer | string) => {
  writeFileSync(path(name), content);
  return path(name);
};

test("restores the saved metadata and leaves the engine's entry unchanged", async () => {
  const range = { file: new SourceFile("main.circuit.hcl", "x"), start: 0, end: 1 };
  const withRanges = {
    ...facts,
    diagnostics: facts.diagnostics.map((diagnostic) => ({ ...diagnostic, range })),
  };
  expect(await saveEnginePlan(writeTestFile("plan", archive), path("saved"), withRanges)).toEqual([]);
  const read = await readEnginePlan(path("saved"));
  // Source ranges are dropped, because the files may change before the plan is read.
  expect(read).toEqual({ facts: { version, ...facts } });
  expect(readZipEntry(readFileSync(path("saved")), "tfplan")?.toString()).toBe("plan");
  // The file contains values in clear text.
  expect(statSync(path("saved")).mode & 0o777).toBe(0o600);
});

test("copies an encrypted plan unchanged, without adding metadata in clear text", async () => {
  const encrypted = Buffer.from('{"meta":{},"encrypted_data":"x"}');
  expect(await saveEnginePlan(writeTestFile("plan", encrypted), path("saved"), facts)).toEqual([]);
  expect(readFileSync(path("saved"))).toEqual(encrypted);
  expect(await readEnginePlan(path("saved"))).toEqual({ facts: undefined });
});

test("refuses a plan of another release", async () => {
  const plan = withZipEntry(archive, "conn3x.json", Buffer.from('{"version": "0.0.1", "mode": "normal"}'))!;
  const { problem } = await readEnginePlan(writeTestFile("old", plan));
  expect(problem?.detail).toContain("different version of Conn3x. Create a new plan.");
});

test("returns no metadata if the entry is missing or damaged", async () => {
  expect(await readEnginePlan(writeTestFile("own", archive))).toEqual({ facts: undefined });
  for (const entry of ['{"version": 3, "mode": "?"}', "{", ""])
    expect(
      await readEnginePlan(writeTestFile("odd", withZipEntry(archive, "conn3x.json", Buffer.from(entry))!)),
    ).toEqual({
      facts: undefined,
    });
});

test("reports a missing file or a plan from the embedded engine", async () => {
  expect((await readEnginePlan(writeTestFile("ours", gzipSync("{}")))).problem?.summary).toContain(
    "Plan file was created by a different engine",
  );
  expect((await readEnginePlan(path("missing"))).problem?.detail).toContain("missing");
  expect(await readEnginePlan(writeTestFile("empty", ""))).toEqual({ facts: undefined });
});

test("reports a path that cannot be written and leaves no files behind", async () => {
  const [problem] = await saveEnginePlan(writeTestFile("plan", archive), path("no/where"), facts);
  expect(problem).toMatchObject({ severity: "error", summary: "Failed to write plan file" });
  expect(existsSync(path("no"))).toBe(false);
});

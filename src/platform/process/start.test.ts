import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { isProgramMissing } from "./start.ts";

let directory: string;
const before = process.env.PATH;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-path-"));
  process.env.PATH = directory;
});
afterEach(() => {
  process.env.PATH = before;
  rmSync(directory, { recursive: true });
});

const failure = (code: string) => Object.assign(new Error(code), { code });

test("distinguishes a missing program from one that exists but is not executable", () => {
  expect(isProgramMissing("tofu", failure("ENOENT"))).toBe(true);
  expect(isProgramMissing("tofu", failure("EACCES"))).toBe(true);
  writeFileSync(join(directory, "tofu"), "");
  chmodSync(join(directory, "tofu"), 0o600);
  expect(isProgramMissing("tofu", failure("EACCES"))).toBe(false);
  expect(isProgramMissing("/x/tofu", failure("EACCES"))).toBe(false);
});

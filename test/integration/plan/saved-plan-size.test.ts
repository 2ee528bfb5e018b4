import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readSavedPlan } from "../../../src/engine/saved/saved-plan.ts";
import { type TestEngine, testEngine } from "../../../src/engine/testing/engine.ts";

let engine: TestEngine;
let path: string;
beforeEach(() => {
  engine = testEngine();
  path = join(dirname(engine.statePath), "plan");
});
afterEach(() => engine.remove());

test("rejects a file that exceeds the size limit when decompressed", async () => {
  // Gzip members can be concatenated, so a 320 KiB file can hold four members of 80 MiB each.
  const member = gzipSync(Buffer.alloc(80 * 2 ** 20));
  writeFileSync(path, Buffer.concat([member, member, member, member]));
  const { problem } = await readSavedPlan(path);
  expect(problem?.detail).toBe("The file exceeds the limit of 256 MiB when decompressed.");
});

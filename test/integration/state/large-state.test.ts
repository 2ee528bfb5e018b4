/** The only test with a state that is longer than a string can be. */
import { constants } from "node:buffer";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fileBackend } from "../../../src/engine/state/file-backend.ts";
import { openStore } from "../../../src/engine/state/open-store.ts";
import { peekState } from "../../../src/engine/state/read-without-lock.ts";
import { storedInstance } from "../../../src/engine/testing/store-instances.ts";
import { journalPath } from "../../../src/platform/files/state-paths.ts";

test("reads a journal and a state of more than 512 MiB", { timeout: 120_000 }, async () => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-large-state-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "terraform.tfstate");
  const dependencies = [`conn3x_file.${"a".repeat(2 ** 20)}`];
  const instances = Array.from({ length: 513 }, (_, i) => ({ ...storedInstance(`é${i}`), dependencies }));
  async function expectComplete(file: string): Promise<void> {
    expect(statSync(file).size).toBeGreaterThan(constants.MAX_STRING_LENGTH);
    const read = (await peekState(path)).file?.resources.get("conn3x_file.a")?.instances;
    expect(read?.size).toBe(instances.length);
    expect(read?.get("é512")).toEqual(instances[512]);
    expect(new Set([...read!.values()].map((one) => one.dependencies)).size).toBe(1);
  }
  const { store } = await openStore({ ...fileBackend(path), foldInterval: 600_000 });
  for (const instance of instances) store!.put("conn3x_file", "a", instance);
  await expectComplete(journalPath(path));
  expect(await store!.close()).toEqual([]);
  await expectComplete(path);
});

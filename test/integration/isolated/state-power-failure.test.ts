/**
 * Tests recovery of the state after a power failure at any point. Every write that was reported as durable must
 * survive, and the files must never look as if another program had modified the state.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { openStore } from "../../../src/engine/state/open-store.ts";
import type { StateInstance } from "../../../src/engine/state/state.ts";
import type { StateStore } from "../../../src/engine/state/store.ts";
import {
  countFlushes,
  type Folder,
  listSurvivingFiles,
  lossModes,
  onChange,
} from "../../../src/engine/testing/power-failure.ts";

vi.mock("node:fs", async (original) => {
  const { watchFiles } = await import("../../../src/engine/testing/power-failure.ts");
  return watchFiles(await original());
});

let parent: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), "conn3x-power-"));
});
afterEach(() => {
  onChange(() => undefined);
  rmSync(parent, { recursive: true });
});

function newPath(): string {
  return join(mkdtempSync(join(parent, "run-")), "terraform.tfstate");
}

const instance = (key: string): StateInstance => ({
  key,
  tainted: false,
  schemaVersion: 0,
  attributes: "{}",
  sensitivePaths: "[]",
  private: new Uint8Array(),
  dependencies: [],
  createBeforeDestroy: false,
});

async function open(path: string): Promise<StateStore> {
  const { store, problem } = await openStore(path);
  if (problem !== undefined) throw new Error(`${problem.summary}: ${problem.detail}`);
  return store;
}

const keys = (store: StateStore): readonly unknown[] => [
  ...(store.state.resources.get("conn3x_file.a")?.instances.keys() ?? []),
];

/** Opens a store on the files that survived a power failure, and returns its instance keys. */
async function recoverKeys(left: Folder): Promise<readonly unknown[]> {
  const path = newPath();
  for (const [name, content] of left) writeFileSync(join(path, "..", name), content);
  return keys(await open(path));
}

test("durable writes survive any power failure, and the journal matches the state", async () => {
  const step = fc.constantFrom("put", "durable", "close", "wait");
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 12 }), async (steps) => {
      const path = newPath();
      const failures: { readonly left: Folder; readonly atLeast: number; readonly atMost: number }[] = [];
      let [put, durable] = [0, 0];
      const fail = (): void => {
        for (const loss of lossModes) {
          const left = listSurvivingFiles(join(path, ".."), loss);
          failures.push({ left, atLeast: durable, atMost: put });
        }
      };
      onChange(fail);
      let store = await open(path);
      for (const step of [...steps, "close"]) {
        if (step === "put") store.put("conn3x_file", "a", instance(`${put++}`));
        else if (step === "wait") await new Promise((resolve) => setImmediate(resolve));
        else {
          const before = put;
          if (step === "durable") await store.durable();
          else {
            expect(await store.close()).toEqual([]);
            store = await open(path);
          }
          durable = before;
          fail();
        }
      }
      onChange(() => undefined);
      for (const { left, atLeast, atMost } of failures) {
        const there = (await recoverKeys(left)).length;
        expect(there).toBeGreaterThanOrEqual(atLeast);
        expect(there).toBeLessThanOrEqual(atMost);
      }
    }),
    { numRuns: 60 },
  );
});

test("concurrent callers share one flush, and callers that arrive during it share the next", async () => {
  const store = await open(newPath());
  store.put("conn3x_file", "a", instance("0"));
  const before = countFlushes();
  const waiting = Array.from({ length: 64 }, () => store.durable());
  await Promise.resolve();
  await Promise.resolve();
  expect(countFlushes() - before).toBe(1);
  store.put("conn3x_file", "a", instance("1"));
  waiting.push(...Array.from({ length: 64 }, () => store.durable()));
  await Promise.all(waiting);
  expect(countFlushes() - before).toBe(2);
  await store.close();
});

test("a caller that arrives during a flush waits until its own write is durable", async () => {
  const path = newPath();
  const store = await open(path);
  store.put("conn3x_file", "a", instance("0"));
  const first = store.durable();
  await Promise.resolve();
  await Promise.resolve();
  store.put("conn3x_file", "a", instance("1"));
  await Promise.all([first, store.durable()]);
  expect(await recoverKeys(listSurvivingFiles(join(path, ".."), "all"))).toEqual(["0", "1"]);
  await store.close();
});

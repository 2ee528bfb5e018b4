import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { journalPath } from "../../../platform/files/state-paths.ts";
import type { InstanceKey } from "../../../values/address.ts";
import { openStore } from "../open-store.ts";
import { readState } from "../read-state.ts";

type Operation = { readonly put: string; readonly n: number } | { readonly remove: string };

const key = fc.constantFrom("a", "b", "h/c", 'd"\n{}');
const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({ put: key, n: fc.nat() }),
  fc.record({ remove: key }),
);

/** Returns the expected value of each instance after the operations. */
function expectedValues(operations: readonly Operation[]): Record<string, number> {
  const found: Record<string, number> = {};
  for (const one of operations) {
    if ("put" in one) found[one.put] = one.n;
    else delete found[one.remove];
  }
  return found;
}

async function readStoredValues(path: string): Promise<Record<string, number>> {
  const { store, problem } = await openStore(path);
  if (problem !== undefined) throw new Error(problem.detail);
  const instances = store.state.resources.get("conn3x_file.a")?.instances ?? new Map<InstanceKey, never>();
  return Object.fromEntries([...instances].map(([key, { attributes }]) => [key, JSON.parse(attributes).n]));
}

test("recovers exactly the complete entries of a journal that is truncated at any point", async () => {
  const folder = mkdtempSync(join(tmpdir(), "conn3x-journal-"));
  let run = 0;
  try {
    await fc.assert(
      fc.asyncProperty(fc.array(operation, { maxLength: 12 }), fc.nat(), async (operations, cut) => {
        const [working, killed] = [join(folder, `${run}`), join(folder, `${run++}-killed`)];
        for (const directory of [working, killed]) mkdirSync(directory);
        const [path, copy] = [join(working, "terraform.tfstate"), join(killed, "terraform.tfstate")];
        const store = (await openStore(path)).store!;
        for (const one of operations) {
          if ("remove" in one) store.remove("conn3x_file.a", one.remove);
          else
            store.put("conn3x_file", "a", {
              key: one.put,
              tainted: false,
              schemaVersion: 0,
              attributes: JSON.stringify({ n: one.n }),
              sensitivePaths: "[]",
              private: new Uint8Array(),
              dependencies: [],
              createBeforeDestroy: false,
            });
        }
        let done = 0;
        if (existsSync(journalPath(path))) {
          copyFileSync(journalPath(path), journalPath(copy));
          const text = readFileSync(journalPath(path), "utf8");
          const length = cut % (Buffer.byteLength(text) + 1);
          truncateSync(journalPath(copy), length);
          done = Math.max(0, Buffer.from(text).subarray(0, length).toString("utf8").split("\n").length - 2);
        }
        await store.close();
        expect(await readStoredValues(path)).toEqual(expectedValues(operations));
        expect(await readStoredValues(copy)).toEqual(expectedValues(operations.slice(0, done)));
        expect(existsSync(journalPath(copy))).toBe(false);
      }),
      { numRuns: 60 },
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("rejects a truncated state file", async () => {
  const text = readFileSync(
    new URL("../../testing/fixtures/opentofu-1.12.tfstate", import.meta.url),
    "utf8",
  ).trimEnd();
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: text.length - 1 }), (length) => {
      expect(readState(text.slice(0, length), "terraform.tfstate").problem).toBeDefined();
    }),
  );
});

test("does not modify an invalid state file", async () => {
  const folder = mkdtempSync(join(tmpdir(), "conn3x-journal-"));
  const path = join(folder, "terraform.tfstate");
  writeFileSync(path, "not a state");
  expect((await openStore(path)).problem?.summary).toBe("Invalid state file");
  expect(readFileSync(path, "utf8")).toBe("not a state");
  rmSync(folder, { recursive: true });
});

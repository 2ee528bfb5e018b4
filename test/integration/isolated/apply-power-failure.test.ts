/**
 * Tests that after a power failure at any point in an apply, the next apply runs the handlers for the changes already
 * made (C9, C10).
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { testEngine } from "../../../src/engine/testing/engine.ts";
import type { FakeHosts } from "../../../src/engine/testing/fake-provider.ts";
import { circuit, hostsWithoutHandler } from "../../../src/engine/testing/handler-circuit.ts";
import { listSurvivingFiles, lossModes } from "../../../src/engine/testing/power-failure.ts";
import { lockPath } from "../../../src/platform/files/state-paths.ts";

vi.mock("node:fs", async (original) => {
  const { watchFiles } = await import("../../../src/engine/testing/power-failure.ts");
  return watchFiles(await original());
});

const scenario = fc.record({
  hosts: fc.integer({ min: 1, max: 3 }),
  steps: fc.integer({ min: 1, max: 3 }),
  parallelism: fc.integer({ min: 1, max: 4 }),
});

test("no handler run is lost in a power failure", async () => {
  await fc.assert(
    fc.asyncProperty(scenario, fc.nat(12), fc.constantFrom(...lossModes), async (of, survives, loss) => {
      const engine = testEngine();
      try {
        await engine.apply(circuit(of, "one"));
        const run = await engine.start(circuit(of, "two"), { parallelism: of.parallelism });
        engine.hosts.log.length = 0;
        const folder = dirname(engine.statePath);
        const left = await snapshotAtCall(survives, engine.hosts, run, () =>
          listSurvivingFiles(folder, loss),
        );
        const before = [...engine.hosts.log];
        engine.hosts.beforeApply = () => undefined;
        const statePath = join(folder, "after", basename(engine.statePath));
        mkdirSync(dirname(statePath));
        for (const [name, content] of left)
          if (name !== basename(lockPath(statePath))) writeFileSync(join(dirname(statePath), name), content);
        expect((await engine.apply(circuit(of, "two"), { statePath })).failed).toEqual([]);
        expect(hostsWithoutHandler([...before, ...engine.hosts.log], of)).toEqual([]);
      } finally {
        engine.remove();
      }
    }),
    { numRuns: 60 },
  );
}, 240_000);

/**
 * Starts an apply, lets `survives` host calls complete and blocks all later ones. Takes a snapshot at the first blocked
 * call, or when the apply finishes, and returns it after pending work has settled.
 */
async function snapshotAtCall<T>(
  survives: number,
  hosts: FakeHosts,
  run: { apply(): Promise<unknown> },
  takeSnapshot: () => T,
): Promise<T> {
  let calls = 0;
  const seen = await new Promise<T>((resolve) => {
    hosts.beforeApply = () => {
      if (calls++ < survives) return undefined;
      resolve(takeSnapshot());
      return new Promise(() => undefined);
    };
    void run.apply().then(() => resolve(takeSnapshot()));
  });
  await delay(10);
  return seen;
}

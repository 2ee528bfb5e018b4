/**
 * Checks that the benchmarks' simulated hosts still handle the kinds' current queries. Otherwise a benchmark could look
 * fast only because it fails.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runEngine } from "../../bench/engine.ts";
import { simulatedCircuit } from "../../bench/simulated-circuit.ts";

test("a first apply and an empty plan succeed on simulated hosts", async () => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    writeFileSync(join(directory, "main.circuit.hcl"), simulatedCircuit(3, 2));
    // runEngine throws if anything fails or if the plan has changes.
    expect(await runEngine(directory, "first")).toMatchObject({ instances: 6 });
    expect(await runEngine(directory, "plan")).toMatchObject({ instances: 6 });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

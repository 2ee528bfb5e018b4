/** Checks the size of the state per instance. Any new login setting is stored for every step on every host. */
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { defaultFlags, setFlags } from "../../../src/platform/v8/flags.ts";
import { runEngine, stateBudget } from "../../bench/engine.ts";
import { simulatedCircuit } from "../../bench/simulated-circuit.ts";

test("the state of 40 files on 5 hosts stays within its size budget and produces an empty plan", async () => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-state-size-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  onTestFinished(() => void setFlags(defaultFlags));
  writeFileSync(join(directory, "main.circuit.hcl"), simulatedCircuit(5, 40));
  await runEngine(directory, "first");
  expect(statSync(join(directory, "terraform.tfstate")).size / 200).toBeLessThanOrEqual(stateBudget);
  expect((await runEngine(directory, "plan")).instances).toBe(200);
});

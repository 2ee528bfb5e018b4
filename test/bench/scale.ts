/**
 * @module Measures how the engine scales with the number of hosts and checks the budgets. It uses CPU time, which is
 * barely affected by other load on the machine.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkBudget } from "./check-budget.ts";
import { type EngineRun, simulatedCircuit, stateBudget } from "./engine.ts";

const steps = 40;
const phases = [
  ["first", "first apply"],
  ["plan", "plan without changes"],
] as const;

/** Prints the measurements, and sets the exit code to 1 if any exceeds its budget. */
export async function scaleBench(): Promise<void> {
  console.log(`\nEngine only, ${steps} steps on simulated hosts without latency:`);
  const [base, hundred, thousand] = [measureHosts(1), measureHosts(100), measureHosts(1000)];
  for (const [work, name] of phases) {
    const { memory, processor, instances } = thousand[work];
    const kilobytes = ((memory - base[work].memory) * 1024) / (instances - base[work].instances);
    checkBudget(`${name}, additional peak memory per instance`, kilobytes, 10, "KB");
    checkBudget(`${name}, CPU time from 100 to 1000 hosts`, processor / hundred[work].processor, 11, "×");
  }
  checkBudget("state per instance", thousand.stateBytes / thousand.first.instances, stateBudget, "bytes");
}

interface ScaleMeasurements {
  readonly first: EngineRun;
  readonly plan: EngineRun;
  readonly stateBytes: number;
}

function measureHosts(hosts: number): ScaleMeasurements {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    writeFileSync(join(directory, "main.circuit.hcl"), simulatedCircuit(hosts, steps));
    const [first, plan] = phases.map(([work, name]) => {
      // The bundle's `engine` command calls `runEngine` in a separate process.
      const printed = execFileSync(process.execPath, [__filename, "engine", directory, work]);
      const run = JSON.parse(printed.toString()) as EngineRun;
      console.log(
        `${hosts} × ${steps}, ${name}: ${Math.round(run.elapsed)} ms (CPU ${Math.round(run.processor)} ms), ${Math.round(run.memory)} MB, ${run.questions} queries`,
      );
      return run;
    });
    return { first: first!, plan: plan!, stateBytes: statSync(join(directory, "terraform.tfstate")).size };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

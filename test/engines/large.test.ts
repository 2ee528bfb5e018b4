/**
 * Tests many instances and large instances on simulated hosts with every installed engine. It covers both the attached
 * provider and a provider that the engine installs from a mirror. `CONN3X_LARGE` sets the number of instances. The
 * default is 100, and Conn3x is designed for about 2,000.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { compileDirectory } from "./compile-directory.ts";
import { findEngines, withTitles } from "./engine.ts";
import { writeLargeCircuit } from "./large-circuit.ts";
import type { RunMeasurements } from "./large-run.ts";
import { createMirror, openWorkspace } from "./workspace.ts";

const instances = Number(process.env.CONN3X_LARGE ?? 100);
const hosts = 20;
/** The provider's memory budget in MiB for up to 2,000 instances. */
const memoryBudget = 150;
/** The budget if the CLI runs in the same process. It needs less than 150 on Node.js 20, but 173 to 190 on the builds of Node.js 24. */
const memoryBudgetWithCli = 200;

let run: { readonly directory: string; readonly program: string };
let provider: { readonly directory: string; readonly program: string };
beforeAll(async () => {
  run = await bundleProvider("test/engines/large-run.ts");
  provider = await bundleProvider("test/engines/local-process.ts");
}, 120_000);
afterAll(() => {
  for (const made of [run, provider]) if (made) rmSync(made.directory, { recursive: true, force: true });
});

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-large-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Runs one phase in a child process and returns its measurements. Rejects with the process's stderr if it fails. */
function measure(phase: "first" | "second", engine: string): Promise<RunMeasurements> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [run.program, phase, engine, directory]);
    let output = "";
    let errorOutput = "";
    child.stdout.on("data", (chunk) => {
      output += chunk;
    });
    child.stderr.on("data", (chunk) => {
      errorOutput += chunk;
    });
    child.on("close", (status) =>
      status === 0 ? resolve(JSON.parse(output) as RunMeasurements) : reject(new Error(errorOutput)),
    );
  });
}

const printMeasurements = (what: string, figures: object) =>
  console.log(`${what}: ${JSON.stringify(figures)}`);

describe.each([
  ["embedded", { name: "embedded", program: "embedded" }] as const,
  ...withTitles(findEngines()),
])("%s", (_, { program, name }) => {
  test("plans in one round trip per host and little memory", { timeout: 1_800_000 }, async () => {
    writeLargeCircuit(directory, { hosts, steps: instances / hosts, bytes: 1 });
    const first = await measure("first", program);
    const second = await measure("second", program);
    printMeasurements(name, { first, second });
    expect([first.instances, second.instances]).toEqual([instances, instances]);
    expect(second.roundTrips).toBe(hosts);
    if (program !== "embedded")
      expect(Math.max(first.peakMemory, second.peakMemory)).toBeLessThanOrEqual(memoryBudgetWithCli);
  });

  test("handles file contents of five megabytes", { timeout: 300_000 }, async () => {
    writeLargeCircuit(directory, { hosts: 2, steps: 1, bytes: 5_000_000 });
    expect((await measure("first", program)).instances).toBe(2);
    expect((await measure("second", program)).instances).toBe(2);
  });
});

describe.each(withTitles(findEngines()))("%s, which starts the provider", (_, engine) => {
  test("handles many instances within the memory budget", { timeout: 1_800_000 }, async () => {
    writeLargeCircuit(directory, { hosts, steps: instances / hosts, bytes: 1 });
    await compileDirectory(directory);
    const mirror = createMirror(join(directory, "mirror"), provider.program);
    const peaks = join(directory, "peaks");
    const { run: command } = openWorkspace({
      engine,
      directory,
      files: {},
      provider: { mirror },
      environment: { CONN3X_PEAK: peaks },
    });
    const timed = async (...args: readonly string[]) => {
      const begun = performance.now();
      const { status, stdout, stderr } = await command(args, 1_500_000);
      return { status, output: stdout + stderr, time: Math.round(performance.now() - begun) };
    };
    const all = [];
    for (const [args, status] of [
      [["init"], 0],
      [["apply", "-auto-approve", "-no-color", "-parallelism=64"], 0],
      [["plan", "-detailed-exitcode", "-no-color", "-parallelism=64"], 0],
    ] as const) {
      const ended = await timed(...args);
      expect(ended.status, ended.output.slice(-2000)).toBe(status);
      all.push({ command: args[0], time: ended.time });
    }
    const memory = readFileSync(peaks, "utf8").trim().split("\n").map(Number);
    printMeasurements(`${engine.name}, from a mirror`, { all, memory });
    expect(Math.max(...memory)).toBeLessThanOrEqual(memoryBudget);
  });
});

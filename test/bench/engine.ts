/**
 * @module Times one run of the embedded engine on simulated hosts. It runs in a separate process so that its memory can
 * be measured.
 */
import { join } from "node:path";
import { loadConfiguration } from "../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import { startRun } from "../../src/engine/embedded/run.ts";
import { delayOptimization, tuneGarbageCollector } from "../../src/platform/v8/flags.ts";
import { kinds } from "../../src/resources/index.ts";
import { desiredContent, hostName } from "./simulated-circuit.ts";
import { simulatedHosts } from "./simulated-hosts.ts";

export interface EngineRun {
  /** The wall-clock time from loading the configuration to the end of the run, in milliseconds. */
  readonly elapsed: number;
  /** The CPU time of all threads, in milliseconds. It is more reliable than wall-clock time on a shared machine. */
  readonly processor: number;
  /** The peak memory usage in megabytes. */
  readonly memory: number;
  /** The number of queries sent to hosts. */
  readonly questions: number;
  readonly instances: number;
}

/**
 * The maximum state size in bytes per instance of {@link simulatedCircuit} with 40 steps. Most of an instance consists of
 * unset settings, sensitive paths and the addresses of all earlier steps.
 */
export const stateBudget = 2150;

/**
 * The work of one run. `first` applies to empty hosts, `plan` plans against hosts that are up to date, and `limit` does
 * the same with `-limit` set to one host.
 */
export type EngineWork = "first" | "plan" | "limit";

/** Runs the engine once on a directory that contains {@link simulatedCircuit}, and returns the measurements. */
export async function runEngine(directory: string, work: EngineWork): Promise<EngineRun> {
  // The V8 flags and the provider's options are those of the CLI.
  tuneGarbageCollector();
  delayOptimization();
  const started = performance.now();
  const before = process.cpuUsage();
  const hosts = simulatedHosts(work === "first" ? undefined : desiredContent);
  const configuration = await loadConfiguration(directory, { kinds });
  const provider = createProvider({
    sessions: hosts.sessions,
  });
  const run = await startRun({
    configuration,
    provider,
    variables: [],
    statePath: join(directory, "terraform.tfstate"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 64,
    limit: work === "limit" ? [hostName(0)] : [],
  });
  const { plan } = run;
  if (plan === undefined) throw new Error(run.diagnostics.map(({ detail }) => detail).join("\n"));
  const changing = plan.changes.filter(({ decision }) => decision.action !== "none").length;
  if (changing !== (work === "first" ? plan.changes.length : 0))
    throw new Error(`Unexpected number of changed instances: ${changing}`);
  if (work === "first") {
    const { failed, diagnostics } = await run.apply();
    if (failed.length > 0) throw new Error(diagnostics.map(({ detail }) => detail).join("\n"));
  }
  await run.close();
  const { user, system } = process.cpuUsage(before);
  return {
    elapsed: performance.now() - started,
    processor: (user + system) / 1000,
    memory: process.resourceUsage().maxRSS / 1024,
    questions: hosts.queryCount(),
    instances: plan.changes.length,
  };
}

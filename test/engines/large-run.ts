/**
 * @module Plans and applies a large circuit on simulated hosts in this process, and measures time and memory.
 *
 *     node large-run.cjs PHASE ENGINE DIRECTORY
 *
 * PHASE is `first` for a plan and an apply, or `second` for a plan that must be empty. ENGINE is `embedded` or the path
 * of an engine. DIRECTORY must have been prepared by `writeLargeCircuit`. The program prints a
 * {@link RunMeasurements} as JSON.
 * With an external engine, this process acts as both the CLI and the attached provider.
 */
import { loadConfiguration } from "../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import { type RunAwaitingApply, startRun } from "../../src/engine/embedded/run.ts";
import { startExternalRun } from "../../src/engine/external/run/external-run.ts";
import { planHasChanges } from "../../src/engine/plan.ts";
import { tuneGarbageCollector } from "../../src/platform/v8/flags.ts";
import { kinds } from "../../src/resources/index.ts";
import { type LocalSessions, localSessions } from "./local-sessions.ts";
import { peakMemory } from "./peak-memory.ts";

export interface RunMeasurements {
  readonly instances: number;
  /** The duration of the plan in milliseconds. */
  readonly plan: number;
  /** The duration of the apply in milliseconds. It is only set in the first phase. */
  readonly apply?: number;
  /** The total number of round trips to all hosts during the plan. */
  readonly roundTrips: number;
  /** The peak memory of this process in MiB. */
  readonly peakMemory: number;
}

async function main([phase, engine = "embedded", directory = "."]: readonly string[]): Promise<void> {
  tuneGarbageCollector();
  process.chdir(directory);
  const { run, time, sessions } = await createTimedPlan(engine);
  const { plan } = run;
  if (plan === undefined) throw new Error(JSON.stringify(run.diagnostics));
  const roundTrips = sessions.flushes();
  if (phase === "second" && planHasChanges(plan)) throw new Error("a second plan is not empty");
  const apply = phase === "first" ? (await timed(() => run.apply())).time : undefined;
  await run.close();
  await sessions.close();
  const measured: RunMeasurements = {
    instances: plan.changes.length,
    plan: time,
    ...(apply === undefined ? {} : { apply }),
    roundTrips,
    peakMemory: peakMemory(),
  };
  process.stdout.write(`${JSON.stringify(measured)}\n`);
}

interface TimedPlan {
  readonly run: RunAwaitingApply;
  readonly time: number;
  readonly sessions: LocalSessions;
}

async function createTimedPlan(engine: string): Promise<TimedPlan> {
  const sessions = localSessions();
  const { result: run, time } = await timed(async () => {
    const configuration = await loadConfiguration(".", { kinds });
    const common = {
      configuration,
      mode: "normal",
      refresh: true,
      lockTimeout: 0,
      parallelism: 64,
      variables: [],
      events: () => undefined,
    } as const;
    return engine === "embedded"
      ? startRun({ ...common, provider: createProvider({ sessions }), statePath: "terraform.tfstate" })
      : startExternalRun({ ...common, inputs: [], engine, sessions, statePath: undefined });
  });
  return { run, time, sessions };
}

async function timed<T>(work: () => Promise<T>): Promise<{ readonly result: T; readonly time: number }> {
  const start = performance.now();
  const result = await work();
  return { result, time: Math.round(performance.now() - start) };
}

void main(process.argv.slice(2));

/** @module The faults that a fleet must survive, and a seeded schedule of them. */
import { setTimeout as delay } from "node:timers/promises";
import * as fc from "fast-check";
import type { FaultProxy } from "../../../../src/host/ssh/testing/fault-proxy.ts";
import { sample } from "../../../support/sample.ts";
import type { FleetServers, TestWorker } from "../worker-fixture.ts";

export interface FaultTargets {
  readonly servers: FleetServers;
  /** A worker that is executing an activity of the run. */
  readonly worker: TestWorker;
  /** The worker's connection to PostgreSQL. */
  readonly proxy: FaultProxy;
  killClient(): void;
}

/** The time in milliseconds after which a lease has certainly expired. */
const pastLeaseMs = 31_000;

/** Each function injects its fault at once, and resolves when the fault has ended. `length` is from 0 to 1. */
export const faults = {
  "kill worker": async ({ worker }) => signalAll([worker.process.pid!, ...listGroups(worker)], "SIGKILL"),
  "kill child process": async ({ worker }) => signalAll(listGroups(worker), "SIGKILL"),
  async "pause worker"({ worker }, length) {
    const ids = [worker.process.pid!, ...listGroups(worker)];
    signalAll(ids, "SIGSTOP");
    await delay(pastLeaseMs + length * 15_000);
    signalAll(ids, "SIGCONT");
  },
  "kill client": async ({ killClient }) => killClient(),
  "restart Temporal": ({ servers }, length) => servers.temporal.restart(length ** 2 * 20_000),
  "restart PostgreSQL": ({ servers }, length) => servers.postgres.restart(length ** 2 * 10_000),
  /** The requests that the worker sends in the meantime reach the server afterwards. */
  async "black-hole backend"({ proxy }, length) {
    proxy.freeze();
    await delay(pastLeaseMs + length * 10_000);
    proxy.thaw();
  },
  async "reset backend"({ proxy }, length) {
    proxy.freeze();
    proxy.cut();
    const timer = setInterval(proxy.cut, 100);
    await delay(length * 40_000);
    clearInterval(timer);
    proxy.thaw();
  },
} satisfies Record<string, (targets: FaultTargets, length: number) => Promise<void>>;

export type FaultName = keyof typeof faults;

/** One run. All numbers are from 0 to 1. */
export interface FaultCase {
  readonly fault: FaultName;
  /**
   * The kind of event that triggers the fault: the start of an activity on a worker, or of a command on a host. A slow
   * command is still running when another worker takes over, and when the next apply starts.
   */
  readonly trigger: "activity" | "command" | "slow command";
  /** Selects one of the run's events of that kind. */
  readonly position: number;
  /** The time between the event and the fault, relative to the duration of the activity or command. */
  readonly offset: number;
  readonly length: number;
}

/** Returns cases in which the faults take turns. */
export function generateCases(
  count: number,
  seed: number,
  names = Object.keys(faults) as readonly FaultName[],
): readonly FaultCase[] {
  const fraction = fc.nat(999).map((value) => value / 1000);
  const trigger = fc.constantFrom("activity", "activity", "activity", "command", "slow command");
  const point = fc.record({ trigger, position: fraction, offset: fraction, length: fraction });
  return sample(point, count, seed).map((one, index) => ({ fault: names[index % names.length]!, ...one }));
}

/** Returns the process groups of a worker's running child processes, as negative IDs. */
function listGroups({ log }: TestWorker): readonly number[] {
  const list = (message: string) => log.filter((entry) => entry.message === message).map(({ pid }) => pid);
  const ended = list("Process ended");
  return list("Process started").flatMap((pid) => (ended.includes(pid) ? [] : -Number(pid)));
}

function signalAll(ids: readonly number[], signal: NodeJS.Signals): void {
  for (const id of ids) {
    try {
      process.kill(id, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}

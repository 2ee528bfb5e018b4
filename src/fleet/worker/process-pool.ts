/** @module Assigns activities to child processes, and limits the number of both. */
import type { RunReference } from "../run/protocol.ts";
import {
  type ActivityCall,
  type ActivityName,
  type ActivityOutcome,
  sharedActivities,
} from "./process-messages.ts";
import type { RunProcess } from "./run-process.ts";

interface PoolEntry {
  readonly key: string;
  readonly process: Promise<RunProcess>;
  activeCalls: number;
  /** Whether the process receives no further activities. */
  isRetired: boolean;
  idleTimer?: NodeJS.Timeout;
}

/** The times in milliseconds for which an idle process is kept, during a run and after it has released a shard. */
const idleMs = { running: 60_000, ending: 1000 };

const releasingActivities: readonly ActivityName[] = ["releaseShard", "finishRun", ...sharedActivities];

/** Keeps one process per run, because a process has loaded the run's configuration and plug-ins. */
export class ProcessPool {
  readonly #concurrency: number;
  readonly #start: (run: RunReference) => Promise<RunProcess>;
  readonly #entries = new Set<PoolEntry>();
  readonly #closing = new Set<Promise<void>>();
  readonly #waiting: (() => void)[] = [];
  #freeSlots: number;

  constructor(concurrency: number, start: (run: RunReference) => Promise<RunProcess>) {
    this.#concurrency = concurrency;
    this.#freeSlots = concurrency;
    this.#start = start;
  }

  get size(): number {
    return this.#entries.size;
  }

  /**
   * Executes an activity once a slot is free.
   * @param cancelled cancels the whole run in the activity's process
   * @throws the signal's reason if it is aborted before the activity starts, or an error of `start`
   */
  async execute(call: ActivityCall, cancelled: AbortSignal): Promise<ActivityOutcome> {
    // These activities must work while the zones are busy, so they do not wait for them.
    if (sharedActivities.includes(call.name)) return this.#call(call, cancelled);
    await this.#takeSlot(cancelled);
    try {
      return await this.#call(call, cancelled);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#freeSlots++;
      else next();
    }
  }

  async close(): Promise<void> {
    for (const entry of this.#entries) this.#remove(entry);
    await Promise.all(this.#closing);
  }

  async #takeSlot(cancelled: AbortSignal): Promise<void> {
    cancelled.throwIfAborted();
    if (this.#freeSlots > 0) {
      this.#freeSlots--;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      this.#waiting.push(resolve);
      cancelled.addEventListener("abort", () => {
        if (this.#waiting.includes(resolve)) this.#waiting.splice(this.#waiting.indexOf(resolve), 1);
        reject(cancelled.reason);
      });
    });
  }

  async #call(call: ActivityCall, cancelled: AbortSignal): Promise<ActivityOutcome> {
    const entry = this.#findOrStart(call.task.run);
    entry.activeCalls++;
    clearTimeout(entry.idleTimer);
    let isReusable = false;
    try {
      const process = await entry.process;
      cancelled.throwIfAborted();
      const cancel = (): void => {
        // A cancellation is final for a process, but Temporal may repeat an abandoned check.
        entry.isRetired ||= call.name === "checkShard";
        process.cancel();
      };
      cancelled.addEventListener("abort", cancel);
      const outcome = await process.call(call);
      cancelled.removeEventListener("abort", cancel);
      // A retry gets a new process, with new connections to the backend.
      isReusable = "result" in outcome || outcome.isPermanent;
      return outcome;
    } finally {
      entry.isRetired ||= !isReusable;
      if (--entry.activeCalls === 0) this.#scheduleRemoval(entry, call.name);
    }
  }

  #findOrStart(run: RunReference): PoolEntry {
    const key = JSON.stringify([run.id, run.workspace, run.bundle, run.schedule]);
    const existing = [...this.#entries].find((entry) => entry.key === key && !entry.isRetired);
    if (existing !== undefined) return existing;
    for (const entry of this.#entries)
      if (entry.activeCalls === 0 && this.#entries.size >= this.#concurrency) this.#remove(entry);
    // The memory of the removed processes must be free before the new one needs it.
    const process = Promise.all(this.#closing).then(() => this.#start(run));
    const entry = { key, process, activeCalls: 0, isRetired: false };
    this.#entries.add(entry);
    return entry;
  }

  #scheduleRemoval(entry: PoolEntry, lastActivity: ActivityName): void {
    const delay = releasingActivities.includes(lastActivity) ? idleMs.ending : idleMs.running;
    if (entry.isRetired) this.#remove(entry);
    else entry.idleTimer = setTimeout(() => this.#remove(entry), delay);
  }

  #remove(entry: PoolEntry): void {
    clearTimeout(entry.idleTimer);
    this.#entries.delete(entry);
    const closed: Promise<void> = entry.process
      .then(
        (process) => process.close(),
        // `execute` has reported the failed start.
        () => {},
      )
      .finally(() => this.#closing.delete(closed));
    this.#closing.add(closed);
  }
}

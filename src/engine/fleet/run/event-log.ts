/** @module Carries the progress events of a run from its workers to its clients, in chunks that the backend stores. */
import { randomUUID } from "node:crypto";
import type { Event, EventSink } from "../../index.ts";
import { encodeGraph } from "../../sharded-run/index.ts";
import type { RunRecords } from "./run-records.ts";

/** Clients read the events of the plan before they show it, and those of the apply afterwards. */
export type RunPhase = "plan" | "apply";

/** The time in milliseconds for which events are collected before they are stored. */
const chunkInterval = 500;

/** Stored times count from the epoch, because the monotonic clocks of two processes are unrelated. */
const shiftTime = (event: Event, offset: number): Event => ({ ...event, at: Math.round(event.at + offset) });

export interface EventWriter {
  readonly emit: EventSink;
  /** Stores the remaining events. It never rejects. */
  close(): Promise<void>;
}

/** Creates the writer for one activity. Events only report progress, so a chunk that cannot be stored is dropped. */
export function createEventWriter(records: RunRecords, phase: RunPhase, shard: string): EventWriter {
  let pending: Event[] = [];
  let timer: NodeJS.Timeout | undefined;
  let writing: Promise<unknown> = Promise.resolve();
  let time = 0;
  const flush = (): void => {
    clearTimeout(timer);
    timer = undefined;
    if (pending.length === 0) return;
    time = Math.max(time + 1, Date.now());
    const [key, text] = [
      `${records.prefix}events/${phase}/${time}-${randomUUID()}.${shard}`,
      encodeGraph(pending),
    ];
    pending = [];
    writing = writing.then(() => records.objects.write(key, text)).catch(() => undefined);
  };
  return {
    emit(event) {
      pending.push(shiftTime(event, performance.timeOrigin));
      timer ??= setTimeout(flush, chunkInterval);
    },
    async close() {
      flush();
      await writing;
    },
  };
}

/**
 * Returns a function that forwards the events that have been stored since its previous call. It throws a `BackendError`
 * if the backend is unavailable, and continues at the same place in the next call.
 *
 * @param shard the shard whose events are read. The default is all shards.
 */
export function createEventReader(
  records: RunRecords,
  phase: RunPhase,
  events: EventSink,
  shard?: string,
): () => Promise<void> {
  const seen = new Set<string>();
  return async () => {
    for (const key of await records.objects.list(`${records.prefix}events/${phase}/`)) {
      if (shard !== undefined && !key.endsWith(`.${shard}`)) continue;
      const chunk = seen.has(key) ? undefined : await records.objects.read(key);
      seen.add(key);
      for (const event of chunk === undefined ? [] : records.decode<readonly Event[]>(chunk.text))
        events(shiftTime(event, -performance.timeOrigin));
    }
  };
}

/** @module Carries the progress events of a run from its workers to its clients, in chunks that the backend stores. */

import { randomUUID } from "node:crypto";
import { isResultEvent, type ResultEvent } from "../../engine/event.ts";
import type { Event, EventSink } from "../../engine/index.ts";
import type { EventLog } from "../shard-engine/index.ts";
import { encodeGraph } from "../shard-engine/index.ts";
import type { RunRecords } from "./run-records.ts";

/** Clients read the events of the plan before they show it, and those of the apply afterwards. */
export type RunPhase = "plan" | "apply";

/** The time in milliseconds for which events are collected before they are stored. */
const chunkInterval = 500;

/** Stored times count from the epoch, because the monotonic clocks of two processes are unrelated. */
const shiftTime = (event: Event, offset: number): Event => ({ ...event, at: Math.round(event.at + offset) });

export interface EventWriter extends EventLog {
  readonly emit: EventSink;
  /** Stores the remaining events. It never rejects. */
  close(): Promise<void>;
}

const identifyResult = ({ kind, subject, action, deposed }: ResultEvent): string =>
  `${kind} ${action} ${deposed} ${subject.address}`;

/** Creates the writer for one activity. A chunk that cannot be stored is written again before the next one. */
export function createEventWriter(records: RunRecords, phase: RunPhase, shard: string): EventWriter {
  let pending: Event[] = [];
  const chunks: (readonly [key: string, text: string])[] = [];
  let timer: NodeJS.Timeout | undefined;
  let writing: Promise<void> = Promise.resolve();
  let time = 0;
  const writeChunks = async (): Promise<void> => {
    while (chunks.length > 0) {
      await records.objects.write(...chunks[0]!);
      chunks.shift();
    }
  };
  const flush = (): Promise<void> => {
    clearTimeout(timer);
    timer = undefined;
    if (pending.length > 0) {
      time = Math.max(time + 1, Date.now());
      chunks.push([
        `${records.prefix}events/${phase}/${time}-${randomUUID()}.${shard}`,
        encodeGraph(pending),
      ]);
      pending = [];
    }
    writing = writing.then(writeChunks, writeChunks);
    return writing;
  };
  const close = () => flush().catch(() => undefined);
  const emit: EventSink = (event) => {
    pending.push(shiftTime(event, performance.timeOrigin));
    timer ??= setTimeout(close, chunkInterval);
  };
  return {
    emit,
    flush,
    close,
    async restore(results) {
      if (results.length === 0) return;
      const missing = new Map(results.map((event) => [identifyResult(event), event]));
      const forget: EventSink = (event) =>
        void (isResultEvent(event) && missing.delete(identifyResult(event)));
      await createEventReader(records, phase, forget, shard)();
      for (const event of missing.values()) emit(event);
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

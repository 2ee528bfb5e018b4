/** @module Counts the round trips of a single-host run from its `-log` output. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

function readLog(directory: string): string {
  const log = readdirSync(directory, { recursive: true, encoding: "utf8" }).find((name) =>
    name.endsWith(".log"),
  );
  return readFileSync(join(directory, log!), "utf8");
}

/** Returns the times in milliseconds at which the last request in flight was completed. */
function listRoundTrips(log: string): readonly number[] {
  const waiting = new Set<string>();
  const ends: number[] = [];
  for (const [, time, id] of log.matchAll(/^(\S+) {2}#(\d+) /gm)) {
    if (!waiting.delete(id!)) waiting.add(id!);
    if (waiting.size === 0) ends.push(Date.parse(time!));
  }
  return ends;
}

/** Counts the requests that were sent while no other request was in flight. */
export const countRoundTrips = (logDirectory: string): number => listRoundTrips(readLog(logDirectory)).length;

/** TCP, the version exchange, the key exchange, the service request, the query for the key, and the signature. */
const loginRoundTrips = 6;
/** The request for the channel, and the request to execute its shell. */
const channelRoundTrips = 2;
/** The tolerance in milliseconds for the rounding of the log's times. The host's latency must be much longer. */
const roundingMs = 20;

/**
 * Counts the channels of a run, and its round trips including the login and the channels. Opening a channel costs only the
 * round trips that it does not share with earlier requests. Unlike a relay's count, this one depends on the order of the
 * events alone, and not on the time that the host takes to respond. Each write and slow script must have its own channel.
 */
export function countWholeRun(logDirectory: string): Readonly<Record<"roundTrips" | "channels", number>> {
  const log = readLog(logDirectory);
  const ends = listRoundTrips(log);
  const starts = [...log.matchAll(/^(\S+) {2}channel opened after ([\d.]+) s/gm)]
    .map(([, time, seconds]) => Date.parse(time!) - 1000 * Number(seconds))
    .sort((a, b) => a - b);
  const waits = [...log.matchAll(/^(\S+) {2}#\d+ (?:file|command|script)\b.*:$/gm)].map(([, time], n) => {
    // The first channel is that of the persistent shell. A channel that is needed before the login opens together with it.
    if (Date.parse(time!) <= starts[0]!) return 0;
    const shared = ends.filter((end) => end > starts[n + 1]! + roundingMs && end <= Date.parse(time!));
    return Math.max(0, channelRoundTrips - shared.length);
  });
  return {
    roundTrips: waits.reduce((sum, wait) => sum + wait, loginRoundTrips + channelRoundTrips + ends.length),
    channels: starts.length,
  };
}

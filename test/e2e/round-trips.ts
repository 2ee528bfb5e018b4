/** @module Counts the round trips of a single-host run from its `-log` output. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Counts the requests that were sent while no other request was in flight. */
export function countRoundTrips(logDirectory: string): number {
  const log = readdirSync(logDirectory, { recursive: true, encoding: "utf8" }).find((name) =>
    name.endsWith(".log"),
  );
  const waiting = new Set<string>();
  let count = 0;
  for (const [, id] of readFileSync(join(logDirectory, log!), "utf8").matchAll(/^\S+ {2}#(\d+) /gm)) {
    if (waiting.size === 0) count++;
    if (!waiting.delete(id!)) waiting.add(id!);
  }
  return count;
}

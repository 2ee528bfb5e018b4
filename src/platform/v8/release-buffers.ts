/**
 * @module Frees the short-lived buffers of a bulk transfer cheaply. Buffers take no space in the young generation, so
 * V8 does not collect it by itself. It instead collects the whole heap for every 32 MB of buffers, which takes more CPU
 * time than encrypting them.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The number of transferred bytes between two collections. Each byte passes through about three buffers. */
const collectionIntervalBytes = 2 * 1024 * 1024;

type GarbageCollector = (options: { readonly type: "minor" }) => void;

let collect: GarbageCollector | undefined;
let pendingBytes = 0;

/** Counts transferred bytes, and collects the young generation at intervals. A collection takes under a millisecond. */
export function releaseBuffers(transferredBytes: number): void {
  pendingBytes += transferredBytes;
  if (pendingBytes < collectionIntervalBytes) return;
  pendingBytes = 0;
  collect ??= loadCollector();
  collect({ type: "minor" });
}

/** Returns V8's `gc` function. The flag is restored, because V8 rejects a code cache that was created with other flags. */
function loadCollector(): GarbageCollector {
  setFlagsFromString("--expose-gc");
  try {
    return runInNewContext("globalThis.gc") ?? (() => {});
  } finally {
    setFlagsFromString("--no-expose-gc");
  }
}

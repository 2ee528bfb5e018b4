/**
 * @module Reads the small local files that SSH needs, such as keys, `ssh_config` and `known_hosts`. Many hosts connect
 * at once, so the number of concurrent reads is limited, and a read is retried if file descriptors run out.
 */

import { setTimeout as sleep } from "node:timers/promises";
import pLimit from "p-limit";
import { decodeLoginFile } from "../../diagnostics/decode-text.ts";
import { isResourceExhaustion } from "../../diagnostics/system-error.ts";
import { readLoginFile } from "../../platform/files/read-regular.ts";

/** Limits concurrent reads to the default size of Node's thread pool. */
const limitReads = pLimit(4);
/** The delay between retries after a shortage of file descriptors, and the time after which retrying stops. */
const [retryDelayMs, retryTimeoutMs] = [50, 20_000];

const pending = new Map<string, Promise<string>>();

/**
 * Reads a local file as UTF-8. Concurrent calls for the same path share one read.
 * @throws the file system's error if the file cannot be read
 */
export function readText(path: string): Promise<string> {
  return pending.getOrInsertComputed(path, () =>
    limitReads(readWithRetries, path).finally(() => pending.delete(path)),
  );
}

async function readWithRetries(path: string): Promise<string> {
  for (const end = Date.now() + retryTimeoutMs; ; await sleep(retryDelayMs)) {
    try {
      return decodeLoginFile(await readLoginFile(path));
    } catch (error) {
      if (!isResourceExhaustion(error) || Date.now() > end) throw error;
    }
  }
}

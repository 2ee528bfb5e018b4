/**
 * @module Small files of this machine that a login needs: keys, configuration, known hosts. A fleet asks for them all at
 * once, and a system that lets a process open few files is waited for.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isShortage } from "../../diagnostics/system-error.ts";
import { readLoginFile } from "../../platform/files/read-regular.ts";
import { createSemaphore } from "./semaphore.ts";

/** As many as Node reads at the same time anyway. */
const readSlots = createSemaphore(4);
/** Milliseconds until a shortage is looked at again, and after which it is no passing one. */
const [retryDelayMs, retryTimeoutMs] = [50, 20_000];

const pending = new Map<string, Promise<string>>();

/**
 * Those who ask while the file is being read share that reading.
 * @throws the file system's error
 */
export function readText(path: string): Promise<string> {
  if (!pending.has(path))
    pending.set(
      path,
      readWithRetries(path).finally(() => pending.delete(path)),
    );
  return pending.get(path)!;
}

async function readWithRetries(path: string): Promise<string> {
  const release = await readSlots.acquire();
  try {
    for (const end = Date.now() + retryTimeoutMs; ; await sleep(retryDelayMs)) {
      try {
        return (await readLoginFile(path)).toString("utf8");
      } catch (error) {
        if (!isShortage(error) || Date.now() > end) throw error;
      }
    }
  } finally {
    release();
  }
}

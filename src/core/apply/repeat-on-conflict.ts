/** @module Repeats an edit whose file has changed between the read and the write (rule P7). */

import { setTimeout as delay } from "node:timers/promises";
import { HostError } from "../../host/ssh/index.ts";
import { InstanceFailure } from "../provider-context.ts";

const maxAttempts = 20;
/** The amount in milliseconds by which the longest pause grows with each attempt. */
const pauseIncrement = 50;

/** Checks whether a write was refused, without any effect, because its file no longer has the content that was read. */
export function isEditConflict(error: unknown): boolean {
  if (error instanceof InstanceFailure) return error.diagnostic.failureCause === "edit-conflict";
  return error instanceof HostError && error.failureCause === "edit-conflict";
}

/**
 * Calls `edit` until it ends without a conflict, and returns its result. The pauses are random, because two concurrent
 * edits may both report a conflict.
 *
 * @param edit must read the host again if `isRepeated` is true
 * @throws the error of the last attempt
 */
export async function repeatOnConflict<T>(
  stopping: AbortSignal,
  edit: (isRepeated: boolean) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await edit(attempt > 1);
    } catch (error) {
      if (!isEditConflict(error) || attempt === maxAttempts || stopping.aborted) throw error;
    }
    await delay(Math.random() * pauseIncrement * attempt);
  }
}

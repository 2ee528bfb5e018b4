/**
 * @module Limits the number of hosts that are processed concurrently. This avoids connecting to thousands of hosts at
 * once and holding all of their responses in memory, while the queries for one host are still sent together.
 */

import pLimit from "p-limit";

/** The default number of hosts to process concurrently. This is already enough to saturate the controller's CPU. */
const defaultMaxHosts = 128;

/** Runs tasks while limiting the number of hosts that are active at the same time. */
export interface HostConcurrencyLimiter {
  /**
   * Runs a task for a host. The tasks of a host share one slot, so they start together. A task without a host starts
   * immediately.
   */
  run<T>(host: string | undefined, work: () => Promise<T>): Promise<T>;
}

/** The number of tasks that {@link startInGroups} starts together. */
const groupSize = 8;

/**
 * Starts a task for each item within the current turn of the event loop, and returns the results in order.
 *
 * Each group of tasks runs until it has finished or waits for I/O before the next group starts. If thousands of tasks
 * advanced together, their temporary data would outlive the garbage collector's young generation.
 */
export async function startInGroups<I, T>(items: Iterable<I>, start: (item: I) => Promise<T>): Promise<T[]> {
  const tasks: Promise<T>[] = [];
  for (const item of items) {
    if (tasks.length > 0 && tasks.length % groupSize === 0)
      await new Promise((resolve) => process.nextTick(resolve));
    const task = start(item);
    // The caller receives the rejection, but only after the last group has started.
    task.catch(ignore);
    tasks.push(task);
  }
  return Promise.all(tasks);
}

const ignore = (): void => undefined;

/** The slot that a host holds or waits for. It is released when the last of its tasks ends. */
interface HostSlot {
  readonly granted: Promise<void>;
  tasks: number;
  readonly endTask: () => void;
}

export function createHostLimiter(size: number = defaultMaxHosts): HostConcurrencyLimiter {
  const limit = pLimit(size);
  const slots = new Map<string, HostSlot>();
  const requestSlot = (host: string): HostSlot => {
    let release = ignore;
    const released = new Promise<void>((resolve) => (release = resolve));
    const slot: HostSlot = {
      granted: new Promise((grant) => {
        void limit(() => {
          grant();
          return released;
        });
      }),
      tasks: 0,
      endTask() {
        if (--slot.tasks === 0 && slots.delete(host)) release();
      },
    };
    slots.set(host, slot);
    return slot;
  };
  return {
    // An async function would keep several more objects alive for each of thousands of waiting tasks.
    run(host, work) {
      if (host === undefined) return work();
      const slot = slots.get(host) ?? requestSlot(host);
      slot.tasks++;
      const task = slot.granted.then(work);
      task.then(slot.endTask, slot.endTask);
      return task;
    },
  };
}

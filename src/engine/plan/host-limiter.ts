/**
 * @module Limits the number of hosts that are processed concurrently. This avoids connecting to thousands of hosts at
 * once and holding all of their responses in memory, while the queries for one host are still sent together.
 */

/** The default number of hosts to process concurrently. This is already enough to saturate the controller's CPU. */
const defaultMaxHosts = 128;

/** Runs tasks while limiting the number of hosts that are active at the same time. */
export interface HostConcurrencyLimiter {
  /**
   * Runs a task for a host. The task starts immediately if the host is already active, a slot is free, or `host` is
   * undefined. Otherwise it waits for a free slot and then starts together with all other queued tasks for that host.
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

export function createHostLimiter(size: number = defaultMaxHosts): HostConcurrencyLimiter {
  const running = new Map<string, number>();
  const waiting = new Map<string, (() => void)[]>();

  const end = (host: string): void => {
    const left = running.get(host)! - 1;
    if (left > 0) running.set(host, left);
    else {
      running.delete(host);
      openNext();
    }
  };

  // An async function would keep several more objects alive for each of thousands of waiting tasks.
  const begin = <T>(host: string, work: () => Promise<T>): Promise<T> => {
    running.set(host, (running.get(host) ?? 0) + 1);
    let task: Promise<T>;
    try {
      task = work();
    } catch (error) {
      task = Promise.reject(error);
    }
    const release = () => end(host);
    task.then(release, release);
    return task;
  };

  const openNext = (): void => {
    while (running.size < size) {
      const [next] = waiting;
      if (next === undefined) return;
      const [host, begins] = next;
      waiting.delete(host);
      for (const begin of begins) begin();
    }
  };

  return {
    run(host, work) {
      if (host === undefined) return work();
      if (running.has(host) || running.size < size) return begin(host, work);
      return new Promise((resolve, reject) => {
        const start = () => void begin(host, work).then(resolve, reject);
        const others = waiting.get(host);
        if (others === undefined) waiting.set(host, [start]);
        else others.push(start);
      });
    },
  };
}

/** @module A first-in, first-out semaphore that limits concurrency. */

export interface Semaphore {
  /** Waits for a free slot. Resolves to a function that releases the slot and is safe to call more than once. */
  acquire(): Promise<() => void>;
}

/** Creates a semaphore with `limit` slots. */
export function createSemaphore(limit: number): Semaphore {
  let active = 0;
  const waiting: (() => void)[] = [];

  const release = (): void => {
    const next = waiting.shift();
    if (next) next();
    else active--;
  };

  return {
    async acquire() {
      if (active < limit) active++;
      else await new Promise<void>((resolve) => waiting.push(resolve));
      let isReleased = false;
      return () => {
        if (isReleased) return;
        isReleased = true;
        release();
      };
    },
  };
}

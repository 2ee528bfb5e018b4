/**
 * @module At most N of something at a time, first come first served.
 */

export interface Semaphore {
  /** Waits for a turn; the function that comes back gives it up and may be called more than once. */
  acquire(): Promise<() => void>;
}

/** @param limit how many may be inside together */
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

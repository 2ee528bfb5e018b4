/**
 * @module Limits the total time spent on read-only queries to one host. A plan sends many queries in sequence, so a
 * slow host could hold it up for a long time without any single query timing out.
 */

export interface HostQueryTimeBudget {
  /** Records the start of a query. Each call must be matched by a call to {@link end}. */
  begin(): void;
  end(): void;
  /** Returns the remaining time in milliseconds. */
  left(): number;
  /** Marks the host's time limit for read-only queries as used up, so that further queries fail immediately. */
  exhaust(): void;
  isExhausted(): boolean;
  /**
   * Resets the elapsed time after a change to the host. It has no effect if the time limit has already been exceeded.
   */
  renew(): void;
  /** Restarts the time limit for read-only queries after the host reboots, even if the limit had been exceeded. */
  reset(): void;
}

/**
 * Creates a tracker for the total time spent on read-only queries to a host. The clock runs only while at least one
 * query is pending.
 * @param limit the total time allowed, in milliseconds
 */
export function createReadBudget(
  limit: number,
  now: () => number = () => performance.now(),
): HostQueryTimeBudget {
  let spent = 0;
  let waiting = 0;
  let since = 0;
  let exhausted = false;
  const running = (): number => (waiting > 0 ? now() - since : 0);
  return {
    begin() {
      if (waiting++ === 0) since = now();
    },
    end() {
      if (waiting === 1) spent += running();
      waiting--;
    },
    left: () => (exhausted ? 0 : Math.max(0, limit - spent - running())),
    exhaust() {
      exhausted = true;
    },
    isExhausted: () => exhausted,
    renew() {
      spent = 0;
      since = now();
    },
    reset() {
      exhausted = false;
      spent = 0;
      since = now();
    },
  };
}

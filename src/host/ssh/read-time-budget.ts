/**
 * @module Limits the total time that a host may spend on reads in one phase. A plan sends many queries in sequence, so
 * a timeout per query would not bound the delay that a slow host can cause.
 */

export interface ReadTimeBudget {
  /** Records the start of a query. Each call must be matched by a call to {@link end}. */
  begin(): void;
  end(): void;
  /** Returns the remaining time in milliseconds. */
  left(): number;
  /** Marks the budget as exhausted, so that no further reads are allowed. */
  exhaust(): void;
  isExhausted(): boolean;
  /**
   * Resets the elapsed time after a change to the host. It has no effect if the time limit has already been exceeded.
   */
  renew(): void;
  /** Restores the full budget after a reboot, even if it was exhausted. */
  reset(): void;
}

/**
 * Creates a read budget. Time only counts while a query is pending, and overlapping queries count once.
 * @param limit the budget for one phase in milliseconds
 */
export function createReadBudget(limit: number, now: () => number = () => performance.now()): ReadTimeBudget {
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

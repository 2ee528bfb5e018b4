/** @module Detects a pause in the requests of an external engine, which does not report when it has sent them all. */

/** The time in which an engine sends the next request if it does not wait for another provider. */
const shortPauseMs = 1500;

interface Pause {
  readonly reached: Promise<void>;
  readonly timer: NodeJS.Timeout;
}

/** Counts the running requests. A read can take long, so a pause only starts when the last request has ended. */
export class RequestTracker {
  #pendingRequests = 0;
  /** The awaited pauses by their length. */
  readonly #pauses = new Map<number, Pause>();

  /** Postpones the pauses until a request has ended. */
  track<T>(request: Promise<T>): Promise<T> {
    this.#pendingRequests++;
    return request.finally(() => {
      this.#pendingRequests--;
      for (const { timer } of this.#pauses.values()) timer.refresh();
    });
  }

  /** Waits for the next pause in the tracked requests. Concurrent calls with the same length end together. */
  waitForPause(milliseconds = shortPauseMs): Promise<void> {
    return this.#pauses.getOrInsertComputed(milliseconds, () => {
      const { promise: reached, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(() => {
        if (this.#pendingRequests > 0) return;
        this.#pauses.delete(milliseconds);
        resolve();
      }, milliseconds);
      // A long pause is only a limit, which must not keep the process alive after its caller has stopped waiting.
      if (milliseconds > shortPauseMs) timer.unref();
      return { reached, timer };
    }).reached;
  }
}

/** @module Detects a pause in the requests of an external engine, which does not report when it has sent them all. */

const quietMilliseconds = 1500;

/** Counts the running requests. A read can take long, so a pause only starts when the last request has ended. */
export class RequestTracker {
  #pendingRequests = 0;
  #pause: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** Postpones the pause until a request has ended. */
  track<T>(request: Promise<T>): Promise<T> {
    this.#pendingRequests++;
    return request.finally(() => {
      this.#pendingRequests--;
      this.#timer?.refresh();
    });
  }

  /** Waits for the next pause in the tracked requests. */
  waitForPause(): Promise<void> {
    this.#pause ??= new Promise((resolve) => {
      this.#timer = setTimeout(() => {
        if (this.#pendingRequests > 0) return;
        this.#timer = undefined;
        this.#pause = undefined;
        resolve();
      }, quietMilliseconds);
    });
    return this.#pause;
  }
}

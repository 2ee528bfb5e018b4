/** @module Renews a lease in the background, and detects when it has expired. */
import { createLeaseLostError } from "../../engine/state/backend/reservation.ts";

/**
 * The number of renewals per lease duration. With a duration of 30 seconds, the lease survives 24 seconds in which the
 * event loop is blocked or the backend is unreachable.
 */
const renewalsPerDuration = 5;

/** The schedule of one lease, on the monotonic clock. Its timers do not keep the process alive. */
export class LeaseTimer {
  /**
   * Is aborted with a `BackendError` when the lease is lost. Reading `aborted` checks the clock, because code that
   * resumes after a pause of the process runs before any timer.
   */
  readonly lost: AbortSignal;
  readonly #controller = new AbortController();
  readonly #shard: string;
  readonly #duration: number;
  readonly #outlivesExpiry: boolean;
  #deadline = Infinity;
  #isStopped = false;
  #expiryTimer: NodeJS.Timeout | undefined;
  #renewalTimer: NodeJS.Timeout | undefined;
  #renewal: Promise<void> | undefined;
  /** The message of the last renewal, if it failed. */
  #failure: string | undefined;

  /**
   * @param duration the duration of the lease in milliseconds
   * @param outlivesExpiry whether only a takeover aborts {@link lost}
   */
  constructor(shard: string, duration: number, outlivesExpiry = false) {
    this.#outlivesExpiry = outlivesExpiry;
    this.#shard = shard;
    this.#duration = duration;
    const { signal } = this.#controller;
    const isAborted = (): boolean => {
      this.#checkDeadline();
      return Reflect.get(AbortSignal.prototype, "aborted", signal);
    };
    const throwIfAborted = (): void => {
      if (isAborted()) throw signal.reason;
    };
    this.lost = Object.defineProperties(signal, {
      aborted: { get: isAborted },
      throwIfAborted: { value: throwIfAborted },
    });
  }

  /**
   * Starts the renewals.
   * @param start the result of `performance.now()` before the request that took the lease
   * @param renew returns false if the lease has been taken over
   */
  start(start: number, renew: () => Promise<boolean>): void {
    this.#extend(start);
    this.#schedule(start + this.#duration / renewalsPerDuration, renew);
  }

  /** Moves the next renewal forward, and waits for it. */
  async renewNow(renew: () => Promise<boolean>): Promise<void> {
    await this.#renewal;
    if (this.lost.aborted || this.#isStopped) return;
    clearTimeout(this.#renewalTimer);
    this.#renewal = this.#renew(renew);
    await this.#renewal;
  }

  /** Stops the renewals without aborting `lost`, and waits for one that is in progress. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#expiryTimer);
    clearTimeout(this.#renewalTimer);
    await this.#renewal;
  }

  /** @param reason completes the sentence "The lease on the shard …" */
  abort(reason = "was taken over by another process, or its reservation was released."): void {
    if (this.#isStopped) return;
    void this.stop();
    this.#controller.abort(createLeaseLostError(`The lease on the shard "${this.#shard}" ${reason}`));
  }

  #checkDeadline(): void {
    if (performance.now() >= this.#deadline) this.#expire();
  }

  #expire(): void {
    const cause = this.#failure ?? "The process was paused or overloaded, or the backend did not respond.";
    this.abort(`could not be renewed within ${this.#duration / 1000} s. ${cause}`);
  }

  #extend(start: number): void {
    if (this.#outlivesExpiry) return;
    this.#deadline = start + this.#duration;
    clearTimeout(this.#expiryTimer);
    this.#expiryTimer = setTimeout(() => this.#expire(), this.#deadline - performance.now()).unref();
  }

  #schedule(time: number, renew: () => Promise<boolean>): void {
    this.#renewalTimer = setTimeout(
      () => {
        if (!this.lost.aborted) this.#renewal = this.#renew(renew);
      },
      Math.max(0, time - performance.now()),
    ).unref();
  }

  async #renew(renew: () => Promise<boolean>): Promise<void> {
    const start = performance.now();
    const interval = this.#duration / renewalsPerDuration;
    try {
      if (!(await renew())) this.abort();
      this.#failure = undefined;
    } catch (error) {
      this.#failure = (error as Error).message;
    }
    if (this.#isStopped) return;
    if (this.#failure === undefined) this.#extend(start);
    this.#schedule(start + (this.#failure === undefined ? interval : interval / 3), renew);
  }
}

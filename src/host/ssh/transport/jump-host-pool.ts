/**
 * @module Shares a single connection to each jump host among all the hosts behind it. The connection is closed once it
 * is no longer in use.
 */
import { deferred, type RefCountedHandle, retain } from "../concurrency.ts";
import { HostError } from "../host-error.ts";
import type { JumpHostRoute } from "./jump-host-route.ts";
import type { Ssh2Connection } from "./ssh2-connection.ts";

/** A reference to a shared jump host connection, which keeps the connection open until it is released. */
export interface JumpHostLease {
  readonly connection: Ssh2Connection;
  /** Releases the connection. It is safe to call more than once. */
  release(): void;
}

export interface JumpHostPool {
  /**
   * Returns a lease on the connection to a jump host, and connects if necessary.
   * @throws HostError if the login fails, or with code `closed` if the signal is aborted first
   */
  acquire(jumpPath: JumpHostRoute, signal: AbortSignal): Promise<JumpHostLease>;
}

interface SharedJumpHostConnection extends RefCountedHandle {
  readonly connection: Promise<Ssh2Connection>;
  readonly stop: AbortController;
}

/**
 * Creates an empty pool of jump host connections.
 * @param connect connects to a jump host, which may itself be behind other jump hosts
 */
export function createJumpHostPool(
  connect: (jumpPath: JumpHostRoute, signal: AbortSignal) => Promise<Ssh2Connection>,
): JumpHostPool {
  const open = new Map<string, SharedJumpHostConnection>();

  const start = (key: string, jumpPath: JumpHostRoute): SharedJumpHostConnection => {
    const stop = new AbortController();
    const shared: SharedJumpHostConnection = { connection: connect(jumpPath, stop.signal), stop, users: 0 };
    const forget = (): void => {
      if (open.get(key) === shared) open.delete(key);
    };
    shared.connection.then((connection) => connection.ended.then(forget), forget);
    open.set(key, shared);
    return shared;
  };

  return {
    async acquire(jumpPath, signal) {
      const key = JSON.stringify(jumpPath);
      const shared = open.get(key) ?? start(key, jumpPath);
      const release = retain(shared, () => {
        if (open.get(key) === shared) open.delete(key);
        shared.stop.abort();
        shared.connection.then((connection) => connection.end(), ignore);
      });
      const abort = watchAbort(signal, jumpPath);
      try {
        const connection = await Promise.race([shared.connection, abort.promise]);
        return { connection, release };
      } catch (error) {
        release();
        throw error;
      } finally {
        abort.forget();
      }
    },
  };
}

interface AbortWatcher {
  /** Rejects with code `closed` when the signal is aborted. */
  readonly promise: Promise<never>;
  /** Removes the abort listener to avoid a leak, because the signal may far outlive the promise. */
  forget(): void;
}

function watchAbort(signal: AbortSignal, { login }: JumpHostRoute): AbortWatcher {
  const { promise, reject } = deferred<never>();
  const abort = (): void =>
    reject(new HostError("closed", login.host, `The attempt to connect to ${login.host} was cancelled`));
  if (signal.aborted) abort();
  else signal.addEventListener("abort", abort, { once: true });
  return { promise, forget: () => signal.removeEventListener("abort", abort) };
}

const ignore = (): void => {};

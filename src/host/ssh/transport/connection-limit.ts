/**
 * @module Keeps the number of connections within the process's open file limit. At the limit, a new connection waits
 * until an idle connection to another host can be closed.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { isResourceExhaustion, systemReason } from "../../../diagnostics/system-error.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { Connection, Transport } from "./transport.ts";

/** The number of file descriptors that are kept free for uses other than connections, such as key files and logs. */
const reservedDescriptors = 40;
/**
 * The number of file descriptors that one connection needs: 2 with the built-in SSH client (a socket and a file), or 12
 * if it runs subprocesses such as `ssh` or a proxy command.
 */
const [socketCost, processCost] = [2, 12];
/** The interval between checks for an idle connection. */
const pollIntervalMs = 50;
/**
 * How long a new connection waits for any other to close before it is opened anyway. This prevents a deadlock when
 * the open connections are themselves waiting for the new one.
 */
const maxWaitMs = 60_000;

/** An SSH session whose idle connection can be closed to free file descriptors for another host. */
export interface EvictableSession {
  /** Closes the connection if it is open and idle, and returns undefined otherwise. */
  closeIfIdle(): Promise<void> | undefined;
}

export interface ConnectionLimiter {
  readonly transport: Transport;
  /** Returns the SSH sessions in the order in which they should be disconnected when file descriptors run short. */
  holders: () => Iterable<EvictableSession>;
}

/** Returns the process's soft limit on open files, or Infinity if it is unknown. */
export function openFilesLimit(): number {
  try {
    const [, soft] = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return soft === undefined ? Number.POSITIVE_INFINITY : Number(soft);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Wraps a transport so that its connections stay within `limit` file descriptors (see {@link openFilesLimit}). */
export function createConnectionLimiter(transport: Transport, limit: number): ConnectionLimiter {
  let usedDescriptors = 0;
  let lastRelease = 0;
  const limiter: ConnectionLimiter = { transport: { connect }, holders: () => [] };

  /** Closes one idle connection, if any exists. */
  async function closeIdleConnection(): Promise<void> {
    for (const holder of limiter.holders()) {
      const closing = holder.closeIfIdle();
      if (closing !== undefined) return closing;
    }
  }
  async function reserve(cost: number, signal: AbortSignal): Promise<void> {
    const start = Date.now();
    while (
      usedDescriptors > 0 &&
      usedDescriptors + cost > limit - reservedDescriptors &&
      Date.now() < Math.max(start, lastRelease) + maxWaitMs &&
      !signal.aborted
    ) {
      await closeIdleConnection();
      if (usedDescriptors + cost > limit - reservedDescriptors)
        await sleep(pollIntervalMs, undefined, { signal }).catch(() => {});
    }
    usedDescriptors += cost;
  }
  function release(cost: number): void {
    usedDescriptors -= cost;
    lastRelease = Date.now();
  }
  async function connect(login: SshLoginSettings, signal: AbortSignal): Promise<Connection> {
    const isSocket = login.transport === undefined || login.transport === "ssh2";
    const cost = isSocket && !login.proxyCommand && !login.execCommand ? socketCost : processCost;
    for (const end = Date.now() + maxWaitMs; ;) {
      await reserve(cost, signal);
      try {
        const connection = await transport.connect(login, signal);
        connection.ended.then(() => release(cost));
        return connection;
      } catch (error) {
        release(cost);
        const cause = error instanceof HostError ? (error.cause ?? error) : error;
        if (!isResourceExhaustion(cause) || signal.aborted || Date.now() > end)
          throw toHostError(login, error);
        await closeIdleConnection();
        await sleep(pollIntervalMs, undefined, { signal }).catch(() => {});
      }
    }
  }
  return limiter;
}

/** Converts an unexpected error to a HostError, so that the message names the host. */
function toHostError({ host }: SshLoginSettings, error: unknown): HostError {
  if (error instanceof HostError) return error;
  const message = `Failed to connect to ${host}: ${systemReason(error)}`;
  return new HostError("unreachable", host, message, "", false, { cause: error });
}

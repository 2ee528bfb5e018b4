/**
 * @module No more connections than this process may have files open: whoever needs one more waits until another host needs
 * its own no longer, and that is then ended.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { isShortage, systemReason } from "../../../diagnostics/system-error.ts";
import { HostError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import type { Connection, Transport } from "./transport.ts";

/** Files that are left for everything else: the program, its journal, keys, logs. */
const reservedDescriptors = 40;
/** What a connection takes: a socket and what is read for it, or processes with three pipes each. */
const [socketCost, processCost] = [2, 12];
/** Milliseconds between looks for somebody who can do without. */
const pollIntervalMs = 50;
/** Milliseconds after which whoever waits goes on: those that have what it needs may wait for it. */
const maxWaitMs = 60_000;

/** A holder of a connection. */
export interface ConnectionHolder {
  readonly login: Login;
  /** Ends its connection, unless it is needed now. @returns whether it was ended */
  rest(): Promise<boolean>;
}

export interface ConnectionLimiter {
  readonly transport: Transport;
  /** Whoever connects with the transport, from the one that may give up first to the last. */
  holders: () => Iterable<ConnectionHolder>;
}

/** Files that this process may have open; Infinity where that is not known. */
export function openFilesLimit(): number {
  try {
    const [, soft] = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return soft === undefined ? Number.POSITIVE_INFINITY : Number(soft);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** @param limit see {@link openFilesLimit} */
export function createConnectionLimiter(transport: Transport, limit: number): ConnectionLimiter {
  let usedDescriptors = 0;
  const connected = new Set<Login>();
  const limiter: ConnectionLimiter = { transport: { connect }, holders: () => [] };

  /** Ends one connection that nobody needs now. */
  async function closeIdleConnection(): Promise<void> {
    for (const holder of limiter.holders()) {
      if (connected.has(holder.login) && (await holder.rest())) return;
    }
  }
  async function waitForCapacity(cost: number, signal: AbortSignal): Promise<void> {
    const end = Date.now() + maxWaitMs;
    while (
      usedDescriptors > 0 &&
      usedDescriptors + cost > limit - reservedDescriptors &&
      Date.now() < end &&
      !signal.aborted
    ) {
      await closeIdleConnection();
      if (usedDescriptors + cost > limit - reservedDescriptors)
        await sleep(pollIntervalMs, undefined, { signal }).catch(() => {});
    }
  }
  async function connect(login: Login, signal: AbortSignal): Promise<Connection> {
    const isSocket = login.transport === undefined || login.transport === "ssh2";
    const cost = isSocket && login.proxyCommand === undefined ? socketCost : processCost;
    for (const end = Date.now() + maxWaitMs; ; ) {
      await waitForCapacity(cost, signal);
      usedDescriptors += cost;
      try {
        const connection = await transport.connect(login, signal);
        connected.add(login);
        connection.ended.then(() => {
          usedDescriptors -= cost;
          connected.delete(login);
        });
        return connection;
      } catch (error) {
        usedDescriptors -= cost;
        const cause = error instanceof HostError ? (error.cause ?? error) : error;
        if (!isShortage(cause) || signal.aborted || Date.now() > end) throw toHostError(login, error);
        await closeIdleConnection();
        await sleep(pollIntervalMs, undefined, { signal }).catch(() => {});
      }
    }
  }
  return limiter;
}

/** What no one foresaw still names its host. */
function toHostError({ host }: Login, error: unknown): HostError {
  if (error instanceof HostError) return error;
  const message = `Failed to connect to ${host}: ${systemReason(error)}`;
  return new HostError("unreachable", host, message, "", false, { cause: error });
}

/**
 * @module Batches the requests made in one event loop tick into a single write to the host's persistent shell, and
 * deduplicates identical queries.
 */

import { type HostError, withStarted } from "../host-error.ts";
import type { CommandResult } from "../session.ts";
import type { FactShell, PersistentShellRequest } from "./fact-shell.ts";
import type { RequestPipelinePosition } from "./request-pipeline.ts";

export interface RequestQueue {
  /** Queues a read-only script, to be sent to the host with the next batch. */
  query(script: string): Promise<CommandResult>;
  /**
   * Queues a script that changes the host. Queries queued after it never reuse the result of a query queued before it.
   */
  mutate(script: string, link?: RequestPipelinePosition): Promise<CommandResult>;
  /** Queues a slow script that changes the host. Only a reserved shell may run it, because it delays later requests. */
  runSlow(request: Pick<PersistentShellRequest, "script" | "link" | "slow">): Promise<CommandResult>;
  /** Queues a read-only script, or shares the result of an identical query that has not been sent yet. */
  queryOnce(
    script: string,
    options?: Pick<PersistentShellRequest, "maxBytes" | "isTidy">,
  ): Promise<CommandResult>;
  /** Requeues requests that were sent but never started, ahead of all other requests. */
  requeue(requests: readonly PersistentShellRequest[]): void;
  /** Rejects all requests that have not been sent yet. Later requests do not wait for the shell that these were waiting for. */
  fail(error: HostError): void;
}

/**
 * Creates a queue that batches requests for a host's persistent shell.
 * @param shell returns the shell, opening it first if necessary
 * @param onFlush called with the number of requests each time a batch is sent
 */
export function createRequestQueue(
  shell: () => Promise<FactShell>,
  onFlush: (requests: number) => void,
): RequestQueue {
  let queued: PersistentShellRequest[] = [];
  let queuedQueries = new Map<string, Promise<CommandResult>>();
  /** Identifies the flush that is scheduled or is waiting for the shell. */
  let pendingFlush: symbol | undefined;

  const take = (): PersistentShellRequest[] => {
    const requests = queued;
    pendingFlush = undefined;
    queued = [];
    queuedQueries = new Map();
    return requests;
  };
  const fail = (error: HostError): void => {
    for (const request of take()) request.reject(withStarted(error, false));
  };
  /** Sends the queued requests as one batch, including any that are queued while the connection is being opened. */
  const flush = async (id: symbol): Promise<void> => {
    try {
      const factShell = await shell();
      if (pendingFlush !== id) return;
      const requests = take();
      if (requests.length === 0) return;
      onFlush(requests.length);
      factShell.submit(requests);
    } catch (error) {
      if (pendingFlush === id) fail(error as HostError);
    }
  };
  /** Schedules a flush two ticks ahead, so that requests from the next tick are included. */
  const schedule = (): void => {
    if (pendingFlush !== undefined) return;
    const id = Symbol();
    pendingFlush = id;
    setImmediate(() => setImmediate(() => pendingFlush === id && flush(id)));
  };
  const add = (request: Omit<PersistentShellRequest, "resolve" | "reject">): Promise<CommandResult> =>
    new Promise((resolve, reject) => {
      queued.push({ ...request, resolve, reject });
      schedule();
    });

  return {
    query: (script) => add({ script, reads: true }),
    mutate(script, link) {
      queuedQueries = new Map();
      return add({ script, reads: false, link });
    },
    runSlow(request) {
      queuedQueries = new Map();
      return add({ ...request, reads: false, isCommandLine: true });
    },
    queryOnce(script, options) {
      return queuedQueries.getOrInsertComputed(script, () => add({ script, reads: true, ...options }));
    },
    requeue(requests) {
      queued = [...requests, ...queued];
      schedule();
    },
    fail,
  };
}

/**
 * @module Collects the questions of one tick into one write to the fact shell; equal questions are sent once.
 */

import { type HostError, withStarted } from "../host-error.ts";
import type { CommandResult } from "../session.ts";
import type { FactRequest, FactShell } from "./fact-shell.ts";
import type { PipelineSlot } from "./request-pipeline.ts";

export interface RequestQueue {
  /** Asks together with all others of this tick. */
  ask(script: string): Promise<CommandResult>;
  /** As {@link ask}, for what changes the host: no later question shares the answer of one from before. */
  act(script: string, link?: PipelineSlot): Promise<CommandResult>;
  /** As {@link ask}; shares the answer of an equal question that has not been sent yet. */
  askOnce(script: string, options?: Pick<FactRequest, "most" | "isTidy">): Promise<CommandResult>;
  /** Takes back requests that were sent and did not begin: they are sent first. */
  again(requests: readonly FactRequest[]): void;
  /** Fails what has not been sent yet. */
  fail(error: HostError): void;
}

/**
 * @param shell the fact shell, once there is one
 * @param onFlush called for every write with the number of requests in it
 */
export function createRequestQueue(
  shell: () => Promise<FactShell>,
  onFlush: (requests: number) => void,
): RequestQueue {
  let queued: FactRequest[] = [];
  let queuedQueries = new Map<string, Promise<CommandResult>>();
  let scheduled = false;

  const take = (): FactRequest[] => {
    const requests = queued;
    queued = [];
    queuedQueries = new Map();
    return requests;
  };
  const fail = (error: HostError): void => {
    for (const request of take()) request.reject(withStarted(error, false));
  };
  /** While a connection is being made, all questions join the first write. */
  const flush = async (): Promise<void> => {
    try {
      const factShell = await shell();
      const requests = take();
      if (requests.length === 0) return;
      onFlush(requests.length);
      factShell.submit(requests);
    } catch (error) {
      fail(error as HostError);
    } finally {
      scheduled = false;
      if (queued.length > 0) schedule();
    }
  };
  /** One turn later than what asks in the next one, so that this goes along. */
  const schedule = (): void => {
    if (scheduled) return;
    scheduled = true;
    setImmediate(() => setImmediate(flush));
  };
  const add = (request: Omit<FactRequest, "resolve" | "reject">): Promise<CommandResult> =>
    new Promise((resolve, reject) => {
      queued.push({ ...request, resolve, reject });
      schedule();
    });

  return {
    ask: (script) => add({ script, reads: true }),
    act(script, link) {
      queuedQueries = new Map();
      return add({ script, reads: false, link });
    },
    askOnce(script, options) {
      const result = queuedQueries.get(script) ?? add({ script, reads: true, ...options });
      queuedQueries.set(script, result);
      return result;
    },
    again(requests) {
      queued = [...requests, ...queued];
      schedule();
    },
    fail,
  };
}

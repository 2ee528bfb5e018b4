/**
 * @module Lends a host's idle persistent shell to slow built-in scripts, such as a package installation. A separate SSH
 * channel would cost two more round trips, a login shell and sudo, and the read that verifies the change could not be
 * sent in advance. Other requests never wait for the slow scripts, because they open a new persistent shell.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { CommandResult } from "../session.ts";
import type { FactShell } from "./fact-shell.ts";
import {
  createRequestPipeline,
  type RequestPipeline,
  type RequestPipelinePosition,
} from "./request-pipeline.ts";
import { createRequestQueue, type RequestQueue } from "./request-queue.ts";

/** A persistent shell that receives no requests other than the borrower's. */
export interface BorrowedShell {
  readonly shell: FactShell;
  /** Makes the shell available to all requests again. Returns false if it has ended or has been replaced. */
  giveBack(): boolean;
}

export interface ShellReservations {
  /** See `Session.reserveShell`. */
  reserve(): Promise<RequestPipeline | undefined>;
  /** Returns the reservation for a pipeline, or undefined if it has none or its scripts have finished. */
  find(pipeline: Pick<RequestPipelinePosition, "chain"> | undefined): ShellReservation | undefined;
}

/** A reserved shell. The reservation ends when all of its slow scripts have finished. */
export type ShellReservation = Pick<RequestQueue, "mutate" | "queryOnce" | "runSlow">;

/**
 * Creates the reservations of one session.
 * @param borrowIfIdle takes the persistent shell, or returns undefined if the session has pending requests
 * @param onFlush called with the number of requests each time a batch is sent
 */
export function createShellReservations(
  borrowIfIdle: () => BorrowedShell | undefined,
  onFlush: (requests: number) => void,
): ShellReservations {
  const reservations = new Map<number, ShellReservation>();
  let applicants = 0;
  let isContested = false;
  return {
    async reserve() {
      // Steps that start together all use separate channels. If one of them took the shell, the others would have to
      // open a new one for their reads.
      isContested = ++applicants > 1;
      await nextTurn();
      applicants--;
      const borrowed = isContested ? undefined : borrowIfIdle();
      if (borrowed === undefined) return undefined;
      const pipeline = createRequestPipeline();
      const end = () => reservations.delete(pipeline.chain);
      reservations.set(pipeline.chain, createReservation(borrowed, onFlush, end));
      return pipeline;
    },
    find: (pipeline) => pipeline && reservations.get(pipeline.chain),
  };
}

function createReservation(
  { shell, giveBack }: BorrowedShell,
  onFlush: (requests: number) => void,
  onEnd: () => void,
): ShellReservation {
  const queue = createRequestQueue(async () => shell, onFlush);
  const others: Promise<CommandResult>[] = [];
  const track = (result: Promise<CommandResult>) => {
    others.push(result);
    return result;
  };
  let scripts = 0;
  return {
    mutate: (...request) => track(queue.mutate(...request)),
    queryOnce: (...request) => track(queue.queryOnce(...request)),
    runSlow(request) {
      scripts++;
      return queue.runSlow(request).finally(() => {
        if (--scripts > 0) return;
        onEnd();
        if (!giveBack()) void Promise.allSettled(others).then(() => shell.close());
      });
    },
  };
}

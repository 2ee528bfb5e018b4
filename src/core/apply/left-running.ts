/**
 * @module Prevents a command from starting on a host while a copy from an interrupted run or another project is still
 * running there.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { CommandOwner, RunRequest, Session } from "../../host/ssh/index.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { pause as standardPause } from "../concurrency.ts";
import { Failure } from "../context.ts";
import { requestOf } from "./perform.ts";

export interface LeftRunning {
  /** The name that identifies the instance across runs, if it is known. */
  readonly instance?: string | undefined;
  /** The signal that is aborted when the run is interrupted. */
  readonly stopping: AbortSignal;
  /** Receives a warning about the earlier command after it has finished. */
  readonly note: Report;
  /** The delay function, which tests replace. */
  readonly pause?: typeof standardPause;
}

/** The initial delay between polls, in milliseconds. It is short because most commands finish quickly. */
const firstPause = 250;
const longestPause = 2000;
/** The additional time, in seconds, that a host may need to terminate a command after its timeout. */
const grace = 15;

/**
 * Waits until no earlier copy of the given operations is running on the host.
 * @returns true if it had to wait, in which case the caller must read the host again
 * @throws Failure if the earlier command exceeds its timeout, or the run is interrupted
 * @throws HostError if the host cannot be queried
 */
export async function outwaitLeftRunning(
  session: Session,
  operations: readonly Operation[],
  { instance, stopping, note, pause = standardPause }: LeftRunning,
): Promise<boolean> {
  const tracked = operations.flatMap((operation) => {
    const request = requestOf(operation, instance);
    return request?.work !== undefined ? [{ request, purpose: purposeOf(operation) }] : [];
  });
  const requests = tracked.map(({ request }) => request);
  const runner = requests.length === 0 ? undefined : await session.leftRunning(requests);
  if (runner === undefined) return false;
  const purposes = tracked.map(({ purpose }) => purpose).join(", ");
  const limit = limitOf(session, requests);
  const began = performance.now();
  for (let wait = firstPause; ; wait = Math.min(2 * wait, longestPause)) {
    const seconds = (performance.now() - began) / 1000;
    if (limit !== undefined && seconds > limit)
      throw new Failure(endless(session, runner, purposes, seconds));
    await pause(wait, stopping);
    if (stopping.aborted) throw new Failure(stopped(session, runner, purposes));
    if ((await session.leftRunning(requests)) === undefined) break;
  }
  note(waited(session, runner, purposes, (performance.now() - began) / 1000));
  return true;
}

const purposeOf = (operation: Operation): string => ("purpose" in operation ? operation.purpose : "");

/** Returns the maximum time to wait, in seconds, or undefined if any of the requests has no timeout. */
function limitOf({ login }: Session, requests: readonly RunRequest[]): number | undefined {
  const limits = requests.map(({ timeout }) => timeout ?? login.commandTimeout);
  return limits.includes(0) ? undefined : Math.max(...limits) + grace;
}

const whose: Readonly<Record<CommandOwner, { readonly run: string; readonly it: string }>> = {
  ours: { run: "an interrupted run", it: "a command from an interrupted run" },
  others: { run: "another project's run", it: "a command from another project's run" },
};

const waited = ({ login }: Session, runner: CommandOwner, purposes: string, seconds: number): Diagnostic =>
  warningDiagnostic(
    "waited-for-earlier-command",
    `Waited for ${whose[runner].run}`,
    `${login.host}: ${whose[runner].it} was still running (${purposes}). Conn3x waited ${Math.ceil(seconds)} s for it to finish before continuing.`,
  );

const stopped = ({ login }: Session, runner: CommandOwner, purposes: string): Diagnostic =>
  errorDiagnostic(
    "run-interrupted",
    "Run interrupted",
    `${login.host}: the run was interrupted while waiting for ${whose[runner].it} (${purposes}).`,
  );

const endless = ({ login }: Session, runner: CommandOwner, purposes: string, seconds: number): Diagnostic =>
  errorDiagnostic(
    "earlier-command-still-running",
    "Earlier command is still running",
    `${login.host}: ${whose[runner].it} (${purposes}) is still running after ${Math.ceil(seconds)} s, which exceeds its timeout. Conn3x did not start a second copy. Stop the command on the host, then run apply again.`,
  );

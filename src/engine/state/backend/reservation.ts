/** @module The messages about reservations and leases. */

import { formatLockInfo, type LockInfo } from "../lock-info.ts";
import { BackendError, requestFailures } from "../state-backend.ts";
import type { LockConflict } from "./state-server.ts";

/** The claim of a run on a shard, which lasts from its first lease until the run ends. */
export interface Reservation {
  readonly shard: string;
  readonly run: string;
  readonly info: Partial<LockInfo> | undefined;
}

/** A state command has a longer ID than a run, and never uses workers. */
const suggestRunCommands = (run: string): string =>
  /^[\da-f]{12}$/.test(run)
    ? `If the run uses workers, follow it with "conn3x runs attach ${run}", and continue or end it with "conn3x runs approve ${run}" or "conn3x runs cancel ${run}". `
    : "";

export const describeReservation = ({ shard, run, info }: Reservation): LockConflict => ({
  lines: [
    ...formatLockInfo({ ...info, ID: run }, "", `The shard "${shard}" is reserved by another run:`),
    "A run keeps its reservations while it waits for an approval or a worker, and also if its process is killed.",
  ],
  remedy: `${suggestRunCommands(run)}If you are sure that the run has ended, run "conn3x force-unlock ${run}".`,
});

/** Returns the error that ends an attempt whose lease has expired or has been taken over. */
export const createLeaseLostError = (detail: string): BackendError =>
  new BackendError("shard-lease-lost", "Lost the lease on a shard", detail);

/** Returns the error for a write that the backend has rejected because of its fencing token. */
export const createFencedError = (name: string): BackendError =>
  createLeaseLostError(
    `This process may no longer write ${name}, because its lease has ended or another process has taken it over.`,
  );

export const createModifiedError = (name: string): BackendError =>
  new BackendError(
    requestFailures.write.code,
    requestFailures.write.summary,
    `Another program modified ${name} during this run, so it was not overwritten.`,
  );

/** The code and summary for failed requests for the objects of a sharded configuration. */
export const objectFailures = {
  read: { code: "fleet-storage-read-failed", summary: "Failed to read fleet data" },
  write: { code: "fleet-storage-write-failed", summary: "Failed to save fleet data" },
} as const;

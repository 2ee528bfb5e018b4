/** @module The interface through which the CLI follows and controls a run, wherever it is executed. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { RunStatus } from "./protocol.ts";

/** A run that has been started. Every method except `close` throws a `BackendError` if the run cannot be reached. */
export interface RunHandle {
  /** Resolves with the current status, after waiting up to a second for it to change, unless the run has ended. */
  poll(): Promise<ObservedRunStatus>;
  /** Approves the plan with this digest. */
  approve(plan: string): Promise<void>;
  /** Lets running operations finish, and starts no new ones. */
  cancel(): Promise<void>;
  /** Reports that this client has recorded the end of the apply, so that no worker has to. */
  confirmRecorded?(): Promise<void>;
  /** Disconnects from the run, which continues if it runs on workers. */
  close(): Promise<void>;
}

export interface ObservedRunStatus extends RunStatus {
  /** The problems that are not stored in the backend, such as a zone without a worker or a refused bundle. */
  readonly diagnostics: readonly Diagnostic[];
}

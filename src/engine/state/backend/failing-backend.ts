/** @module Represents a backend that cannot be used, so that the error is reported by the operation that needs the state. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { fileBackend } from "../file-backend.ts";
import { BackendError, type StateBackend } from "../state-backend.ts";

/** Returns a placeholder backend on which every operation fails with the given error. */
export const createFailingBackend = (problem: Diagnostic): StateBackend => {
  const refuse = (): never => {
    throw new BackendError(problem.code, problem.summary, problem.detail);
  };
  return {
    ...fileBackend(""),
    lock: async () => ({ problem }),
    forceUnlock: async () => problem,
    read: async () => ({ problem }),
    readCurrentHash: refuse,
    write: refuse,
    workspaces: { list: refuse, deleteCurrent: refuse },
  };
};

/** The next step for errors about a state that `-untrusted` does not allow. */
export const trustedCopyAdvice =
  'Run "conn3x state pull" in a trusted checkout, save the output to a file outside the untrusted checkout, and pass that file with -state=PATH.';

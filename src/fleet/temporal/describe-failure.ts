/** @module Converts the failure of an activity, which Temporal stores without a message, to a diagnostic. */
import { version } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { RunReference } from "../run/protocol.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import type { WorkerFailure } from "./message-shapes.ts";

/** Returns the diagnostic that the worker has stored in the backend, or a general one for the failure's code. */
export async function describeFailure(
  failure: WorkerFailure,
  run: RunReference,
  objects: ObjectStore,
): Promise<Diagnostic> {
  const worker = failure.worker === undefined ? "A worker" : `The worker ${failure.worker}`;
  const stored = await readStoredDiagnostic(failure, run, objects);
  if (stored !== undefined)
    return { ...stored, detail: `${stored.detail}\n\n${worker} reported this error.` };
  switch (failure.code) {
    case "incompatible-worker-version":
      return errorDiagnostic(
        "incompatible-worker-version",
        "Incompatible worker version",
        `${worker} runs Conn3x ${failure.version}, but the run was started with ${run.version}. Install the same version on all clients and workers. This client has version ${version}.`,
      );
    case "run-not-awaiting-approval":
      return errorDiagnostic(
        "run-not-awaiting-approval",
        "Run is not waiting for approval",
        `The run ${run.id} is still planning, has already been approved, or has ended. Use "conn3x runs list" to check its status.`,
      );
    case "approved-plan-differs":
      return errorDiagnostic(
        "approved-plan-differs",
        "Approval is for another plan",
        `The approval does not name the plan and the current stage of the run ${run.id}. Review and approve the plan with "conn3x runs approve ${run.id}".`,
      );
    case "activity-timed-out":
      return errorDiagnostic(
        "activity-timed-out",
        "Timed out waiting for a worker",
        `No worker accepted a part of the run ${run.id} for 24 hours, or its workers stopped responding repeatedly. Check the workers' logs, and start the run again.`,
      );
    default:
      return errorDiagnostic(
        "worker-failed",
        "Worker failed",
        `${worker} failed with the error code ${failure.code}. Search its log for ${run.id}, and check that it uses the same backend and encryption as this directory.`,
      );
  }
}

/** Returns the key under which a worker stores the diagnostic of a failed activity. */
export const getFailureKey = (run: string, name: string): string => `runs/${run}/failures/${name}`;

async function readStoredDiagnostic(
  { key }: WorkerFailure,
  run: RunReference,
  objects: ObjectStore,
): Promise<Diagnostic | undefined> {
  if (!key?.startsWith(getFailureKey(run.id, ""))) return undefined;
  try {
    const { code, summary, detail } = JSON.parse((await objects.read(key))?.text ?? "");
    const isValid = [code, summary, detail].every((part) => typeof part === "string");
    return isValid ? errorDiagnostic(code, summary, detail) : undefined;
  } catch {
    // The general message refers to the worker's log, which has the same diagnostic.
    return undefined;
  }
}

import { HostError, UnresponsiveHostError } from "../../host/ssh/index.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { assignRevision } from "../../revision/revision.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { isNull, nullValue, objectValue } from "../../values/value.ts";
import { resumesFailedCreate } from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { decideStoredRemoval } from "../objects/object-removal.ts";
import {
  applyDiagnostic,
  hasTouchedHost,
  hasUnfinishedRun,
  mayStillBeRunning,
  needsReadAfterFailure,
} from "../operations/partial-failure.ts";
import { listCreatedKeys } from "../ownership/list-created-keys.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { toDiagnostic } from "../provider-context.ts";
import { countsAsExisting } from "../read/step-facts.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import { asReleased, createdObject, encodePrivate } from "../stored/private-data.ts";
import { failureResponse, prependDiagnostics } from "./apply-response.ts";
import { mayHaveConverged, readAfterApply } from "./converge.ts";
import type { DecodedStep } from "./decoded-step.ts";
import { decideFailureOutcome, type FailedStep, type FailureOutcome } from "./failure-outcome.ts";
import { isStarted } from "./started-step.ts";
import { buildPrivateData, listAddedKeys, recordResult, toUnsettledPrivate } from "./step-private-data.ts";

/**
 * Builds the response for a failed step, including any partial change that must be recorded in the state.
 * @param work a `StartedStep`, unless the host could not be read
 */
export async function buildStepFailure(work: DecodedStep, error: unknown): Promise<ApplyResponse> {
  const { kind, request, progress, changeRecord } = work;
  const failure = prependDiagnostics(
    progress.warnings,
    failureResponse(request, applyDiagnostic(kind, error, progress)),
  );
  const step = await inspectFailure(work, error);
  // A failed script or command may have had an effect that its step cannot see, unlike a request that the host rejected.
  const isHostUntouched =
    error instanceof HostError && !hasTouchedHost(kind, error, progress) && !progress.beganCommand;
  const response = {
    ...recordOutcome(work, decideFailureOutcome(step), failure),
    isHostUntouched,
    report: progress.report,
  };
  if (changeRecord.name === undefined || isNull(response.state)) return response;
  const changeRecords = changeRecord.acknowledge("failed");
  return { ...response, private: updatePrivate(kind.schema, response.private, { changeRecords }) };
}

/** Determines what the step attempted and left behind. It reads the object again if the error does not show that. */
async function inspectFailure(work: DecodedStep, error: unknown): Promise<FailedStep> {
  const { context, kind, request, progress } = work;
  const step: FailedStep = {
    attempt: getAttempt(work),
    // A connection that is lost during the first read has changed nothing.
    hasEffect: isStarted(work) && hasTouchedHost(kind, error, progress),
    isUnknown: isConnectionFailure(toDiagnostic(error)) || error instanceof UnresponsiveHostError,
    isObservable: isObservable(kind.schema),
    resumes: resumesFailedCreate(kind),
    hasIgnored: listIgnored(request).size > 0,
    isKept: false,
    hasJournal: context.engine === "embedded",
  };
  if (step.attempt === "update" && (step.hasEffect || hasUnfinishedRun(kind, progress)))
    return { ...step, hasEffect: true };
  if (!step.hasEffect) {
    if (step.isUnknown) return step;
    if (!needsReadAfterFailure(kind, progress)) return step;
  }
  const isAdoption = step.attempt !== "update" && !createdObject(buildPrivateData(work));
  const attempt = isAdoption ? "adopt" : step.attempt;
  const unknown: FailedStep = { ...step, attempt, hasEffect: true, isUnknown: true };
  if (step.isUnknown) return unknown;
  return inspectObject(work, { ...step, attempt }, error).catch(() => unknown);
}

/**
 * Reads the object of a failed step again.
 * @throws if the host cannot be read, or a hook of the kind fails
 */
async function inspectObject(work: DecodedStep, step: FailedStep, error: unknown): Promise<FailedStep> {
  const { kind } = work;
  const found = await readAfterApply(work, work.desired);
  // If operations remain on an existing object, the next plan finds them and notifies the handlers anyway.
  if (step.attempt === "update" || step.attempt === "adopt") {
    if (!isStarted(work)) return { ...step, hasEffect: false };
    const hasEffect = mayStillBeRunning(error) || (await mayHaveConverged(work, found));
    return { ...step, hasEffect };
  }
  const removal = decideStoredRemoval(kind, work.desired, asReleased(buildPrivateData(work)));
  // A tree exists as soon as the step has created its directory, even if the upload wrote no file.
  const hasCreatedPath = kind.occupies.reach === "paths" && isStarted(work) && work.found.state === "absent";
  return {
    ...step,
    hasEffect:
      mayStillBeRunning(error) ||
      countsAsExisting(kind, found, work.desired, step.hasEffect && hasCreatedPath),
    isKept: removal.outcome === "keep" && removal.reason !== "no_object",
  };
}

function getAttempt(work: DecodedStep): FailedStep["attempt"] {
  if (isNull(work.request.prior)) return "create";
  if (work.isCreate) return "enable";
  return isStarted(work) && work.recreate ? "move" : "update";
}

function recordOutcome(work: DecodedStep, outcome: FailureOutcome, failure: ApplyResponse): ApplyResponse {
  switch (outcome) {
    case "unchanged":
      return failure;
    case "unsettled":
      return partialUpdateResponse(work, failure);
    case "resumable":
      return {
        ...(isNull(work.request.prior) ? failure : partialUpdateResponse(work, failure)),
        mayBeComplete: true,
      };
    case "partial":
      return partialCreateResponse(work, failure);
    case "partial_without_ignored":
      return partialCreateResponse(work, withIgnoredAdvice(failure, listIgnored(work.request)));
  }
}

const listIgnored = ({ planned }: ApplyRequest): ReadonlySet<string> =>
  parseDriftPolicy(getFields(planned)!).ignore;

/** Adds to the error of a failed create that no later apply will write the ignored settings. */
function withIgnoredAdvice(failure: ApplyResponse, ignored: ReadonlySet<string>): ApplyResponse {
  const advice = `The object was partly created, and later applies will not write its ignored settings (${[...ignored].join(", ")}). To write them, remove them from drift.ignore or ignore_changes for one apply.`;
  const diagnostics = failure.diagnostics.map((one) =>
    one.severity === "error" ? { ...one, detail: `${one.detail}\n\n${advice}` } : one,
  );
  return { ...failure, diagnostics };
}

/**
 * Returns the response for an update that failed after changing the host. It sets a flag in the private state so that
 * the next apply notifies handlers, even if the host is up to date by then.
 */
function partialUpdateResponse(work: DecodedStep, failure: ApplyResponse): ApplyResponse {
  const isInPlace = isStarted(work) && getAttempt(work) === "update";
  const added = isInPlace ? listAddedKeys(work, listCreatedKeys(work)) : [];
  return { ...failure, private: toUnsettledPrivate(work, added) };
}

/**
 * Returns the response for a create that failed after changing the host. The resource is recorded in the state so that
 * it can be destroyed later.
 */
function partialCreateResponse(work: DecodedStep, { diagnostics }: ApplyResponse): ApplyResponse {
  const { kind, request } = work;
  const entries = [...getFields(request.planned)!].map(([name, value]) => [
    name,
    isWhollyKnown(value) || name === "revision" ? value : nullValue(value.type),
  ]);
  const state = assignRevision(objectValue(Object.fromEntries(entries)));
  const data = recordResult(work, state, buildPrivateData(work), "applied");
  // The mark lets the replacement find this private data, which external engines withhold from a tainted instance.
  const stored = isNull(request.prior) ? { ...data, unsettled: true } : data;
  return { state, private: encodePrivate(kind.schema, stored), diagnostics };
}

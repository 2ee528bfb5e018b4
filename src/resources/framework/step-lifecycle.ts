/**
 * @module The logic that all step kinds share around their main hooks. A failed read is reported instead of calling the
 * hook, preconditions are checked in both the plan and the apply, and secrets are withheld from observed values.
 */

import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { listSecretForms } from "../../values/schema/attribute-flags.ts";
import type { ReadResult } from "./fact-query.ts";
import {
  createIsIgnored,
  createIsSensitive,
  createIsSet,
  mergeValues,
  toDesired,
  toObjectRequest,
  toPlanRequest,
  toReadRequest,
  withDefaults,
} from "./hook-requests.ts";
import type { StepKind } from "./kind.ts";
import type { Operation, Refusal } from "./operation.ts";
import type { Ownership } from "./ownership.ts";
import { soleOwnership } from "./ownership.ts";
import type { PlanContext, PlannedRemovals } from "./plan-context.ts";
import type { ReadFailureRequest } from "./read-hooks.ts";
import { findPublicSecret } from "./secrets/exposure-diagnostics.ts";
import { asDiagnostic, asRefusal, notKnownYet, readFailureRefusal } from "./setting-diagnostics.ts";
import { hidePrivateValues, refusePlaceholders, revealPrivateValues } from "./text/private-values.ts";
import { withholdSecrets } from "./text/secret-form.ts";

/** Returns an object with the values that the host has, apart from secrets and the values of private files. */
export function observeObject(kind: StepKind, object: PlainObject, facts: unknown): PlainObject {
  const found = mergeValues(kind, object, kind.read.values(toReadRequest(kind, object, facts)));
  return hidePrivateValues(
    kind,
    object,
    withholdSecrets(listSecretForms(kind.settings), object, found),
    facts,
  );
}

const withRealValues = (kind: StepKind, object: PlainObject, found: ReadResult<unknown>): PlainObject =>
  found.state === "present" ? revealPrivateValues(kind, object, found.facts) : object;

/** Checks whether a plan hook needs the facts. If not, planning an update need not read the host again. */
export const hasPlanCheck = ({ preconditions, plan }: StepKind): boolean =>
  (preconditions ?? plan?.check ?? plan?.sideEffects) !== undefined;

interface CheckInput {
  /** The planned object, which may contain unknown values. */
  readonly object: PlainObject;
  readonly found: ReadResult<unknown>;
  readonly context?: PlanContext | undefined;
}

/** Returns the problems that a plan reports for a step: a failed read, or those from `preconditions` and `plan.check`. */
export function checkStep(kind: StepKind, { object, found, context }: CheckInput): readonly Diagnostic[] {
  if (isFailure(kind, found))
    return explainFailure(kind, object, { failure: found, phase: "plan", context, prior: undefined }).map(
      asDiagnostic,
    );
  const real = withRealValues(kind, object, found);
  const refusals = refusePlaceholders(kind, real);
  if (refusals.length > 0) return refusals.map(asDiagnostic);
  const request = {
    ...toPlanRequest(kind, real),
    ...toFactsRequest(kind, found),
    prior: context?.prior && withDefaults(kind, context.prior),
    isIgnored: createIsIgnored(object),
    isSensitive: createIsSensitive(object),
  };
  const unmet = kind.preconditions?.(request) ?? [];
  return [
    ...unmet,
    ...(kind.plan?.check?.({ ...request, context, meetsPreconditions: unmet.length === 0 }) ?? []),
  ];
}

interface ApplyInput {
  /**
   * The planned object, in which unknown values are null. In an update, its `drift.ignore` lists all externally managed
   * settings, including those that drifted under `mode = "warn"`. They are null, even if they are required, unless they
   * are declared with `inheritsHostValue`.
   */
  readonly object: PlainObject;
  readonly found: ReadResult<unknown>;
  /** The stored object, or undefined if the object is being created. */
  readonly prior?: PlainObject | undefined;
  readonly changing?: ChangeContext | undefined;
  readonly removals?: PlannedRemovals | undefined;
  readonly ownership?: Ownership | undefined;
  readonly isImplicitDirectory?: (path: string) => boolean;
  /** Whether the prior object stays for another step, so that the hook must not see it. */
  readonly leavesPrior?: boolean;
  readonly prefetched?: string | undefined;
}

/** Returns the operations that create or update an object. A failed read or an unmet precondition results in refusals. */
export function buildApplyOperations(
  kind: StepKind,
  {
    object,
    found,
    prior: stored,
    changing,
    removals,
    ownership = soleOwnership,
    isImplicitDirectory,
    leavesPrior,
    prefetched,
  }: ApplyInput,
): readonly Operation[] {
  const prior = stored && withDefaults(kind, withRealValues(kind, stored, found));
  if (isFailure(kind, found))
    return explainFailure(kind, object, { failure: found, phase: "apply", context: undefined, prior }).map(
      asRefusal,
    );
  const real = withRealValues(kind, object, found);
  const refusals = refusePlaceholders(kind, real);
  if (refusals.length > 0) return refusals;
  const desired = toDesired(kind, real, stored !== undefined && found.state === "present");
  const request = {
    ...toFactsRequest(kind, found),
    prior: leavesPrior ? undefined : prior,
    isSet: createIsSet(object),
    isIgnored: createIsIgnored(object),
    isSensitive: createIsSensitive(object),
  };
  const checked = { ...request, planned: withDefaults(kind, real), known: desired };
  const unmet = kind.preconditions?.(checked);
  if (unmet?.length) return unmet.map(asRefusal);
  const wasSet = createIsSet(stored ?? {});
  const operations = kind.apply({
    ...request,
    wasSet,
    desired,
    changing,
    removals,
    ownership,
    prefetched,
    isImplicitDirectory,
  });
  const exposure = operations.length > 0 ? findPublicSecret(kind, real, prior) : undefined;
  return exposure?.severity === "error" ? [asRefusal(exposure)] : operations;
}

interface DeleteInput {
  /** The object as it was last applied. */
  readonly prior: PlainObject;
  readonly found: ReadResult<unknown>;
  readonly removals?: PlannedRemovals | undefined;
  readonly ownership?: Ownership | undefined;
}

/** Returns the operations that delete an object. A failed read results in refusals. */
export function buildDeleteOperations(
  kind: StepKind,
  { prior, found, removals, ownership = soleOwnership }: DeleteInput,
): readonly Operation[] {
  if (isFailure(kind, found))
    return explainFailure(kind, prior, {
      failure: found,
      phase: "delete",
      context: undefined,
      prior: undefined,
    }).map(asRefusal);
  return (
    kind.delete?.({
      ...toFactsRequest(kind, found),
      prior: withDefaults(kind, withRealValues(kind, prior, found)),
      isSet: createIsSet(prior),
      removals,
      ownership,
    }) ?? []
  );
}

/**
 * Returns a `read.onFailure` hook that reports the reason for a failed read as an error.
 *
 * @param noun the name of the object in the message, such as `cron job`
 */
export const reportReadFailure =
  (noun: string) =>
  ({ failure, phase }: Pick<ReadFailureRequest<unknown>, "failure" | "phase">): readonly Refusal[] =>
    // The comparison is by value, because each plug-in has its own copy of `notKnownYet`.
    phase === "plan" && isDeepStrictEqual(failure, notKnownYet)
      ? []
      : [readFailureRefusal(`The ${noun}`, failure)];

type ReadFailure = ReadFailureRequest<unknown>["failure"];

const isFailure = ({ read }: StepKind, found: ReadResult<unknown>): found is ReadFailure =>
  found.state === "unreadable" || (found.state === "absent" && read.absent === undefined);

const toFactsRequest = ({ read }: StepKind, found: ReadResult<unknown>) => ({
  facts: found.state === "present" ? found.facts : read.absent,
  realNames: found.realNames,
});

function explainFailure(
  kind: StepKind,
  object: PlainObject,
  request: Omit<ReadFailureRequest<StepKind["settings"]>, "settings" | "isSet">,
): readonly (Diagnostic | Refusal)[] {
  const onFailure = kind.read.onFailure ?? reportReadFailure(kind.name.replaceAll("_", " "));
  const cause = request.failure.state === "unreadable" ? request.failure.cause : undefined;
  return onFailure({ ...toObjectRequest(kind, object), ...request }).map((problem) =>
    withFailureCause(problem, problem.failureCause ?? cause),
  );
}

/**
 * @module Runs the apply logic of a step on the facts that the plan has read, without performing any operation. The
 * result holds unless an earlier change affects the step, which `confirm-forecasts.ts` decides for the whole plan.
 */

import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import { listInputs } from "../../model/changes.ts";
import { type Claim, isOnObject } from "../../model/claim.ts";
import type { Key } from "../../model/key.ts";
import { propertyKey, startsWithPath } from "../../model/key.ts";
import type { Reach } from "../../model/transition.ts";
import { creationKey, listObjects } from "../../model/transition.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import type { PlannedClaims } from "../../resources/framework/plan-context.ts";
import type { Requirement } from "../../resources/framework/requirements/check-requirement.ts";
import { reportUnmetRequirement } from "../../resources/framework/requirements/check-requirement.ts";
import type { RequirementFacts } from "../../resources/framework/requirements/facts.ts";
import {
  asDiagnostic,
  notKnownYet,
  selectPlanDiagnostics,
  withOrigin,
} from "../../resources/framework/setting-diagnostics.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { decideOperations } from "../apply/converge.ts";
import { decodeStep } from "../apply/decoded-step.ts";
import { withCover } from "../covers/pending-cover.ts";
import type { DeferredError, PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

/** A planned create, update or replacement. */
interface ForecastInput
  extends Pick<PlannedValuesAndAction, "planned" | "decision">,
    Pick<PlanRequest, "sensitivePaths"> {
  readonly config: Value;
  readonly prior: Value;
  readonly priorPrivate: Uint8Array;
  /** The parts of the prior object that are assumed to be declared by other steps. */
  readonly kept?: readonly Key[];
}

/**
 * Returns the operations that an apply would perform on the host as it is now, or undefined if they cannot be
 * determined. That is the case for unknown settings, and for a plug-in program, which decides during the apply.
 */
export async function forecastOperations(
  context: ProviderContext,
  kind: StepKind,
  { planned, decision, config, prior, priorPrivate, kept, sensitivePaths = [] }: ForecastInput,
  found: ReadResult<unknown>,
): Promise<readonly Operation[] | undefined> {
  if (kind.program !== undefined || !isWhollyKnown(config)) return undefined;
  // The result is compared by value, because each plug-in has its own copy of the constant.
  if (found.state === "unreadable" && isDeepStrictEqual(found, notKnownYet)) return undefined;
  // With `-untrusted`, an object can be unreadable only because its script was not allowed to run.
  if (found.state === "unreadable" && isCheckoutUntrusted()) return undefined;
  const work = decodeStep(context, kind, {
    type: kind.type,
    prior: decision.action === "update" ? prior : nullValue(prior.type),
    planned,
    config,
    plannedPrivate: withCover(kind, priorPrivate, { action: decision.action }),
    kept,
    decision,
    sensitivePaths,
  });
  return (await decideOperations(work, found)).operations;
}

/**
 * Returns the errors with which the apply would fail if nothing else changed the host.
 *
 * @param checked the diagnostics of the kind's plan checks. A kind may deliberately report a refusal as a warning, so
 *   that a problem on one host does not block the others. Only a warning with `dependsOn` announces a failure.
 */
export function listExpectedErrors(
  checked: readonly Diagnostic[],
  operations: readonly Operation[] = [],
): readonly Diagnostic[] {
  const reported = selectPlanDiagnostics(checked, false).map((one, i) => withOrigin(one, checked[i]!));
  const errors = reported.filter(({ severity }) => severity === "error");
  const refusal = operations.find((operation) => operation.do === "refuse");
  if (errors.length > 0 || operations.length === 0) return errors;
  const announcements = reported.filter(({ dependsOn }) => dependsOn !== undefined);
  if (refusal === undefined) return announcements;
  return reported.length === 0
    ? [asDiagnostic(refusal)]
    : announcements.map((one) => ({ ...one, severity: "error" }));
}

/** Returns the keys of which one must change to resolve an error of a step. See `Diagnostic.dependsOn`. */
export function listErrorKeys(
  { dependsOn = [[]], attribute, failureCause }: Diagnostic,
  claims: readonly Claim[],
  reach: Reach,
): readonly Key[] {
  const keys = dependsOn.flatMap((source) => {
    if (typeof source !== "string") return [source];
    if (source === "inputs")
      return listInputs({ claims, reach }).map((key) =>
        failureCause === "unsafe-path" && startsWithPath(key) ? propertyKey(key, "access") : key,
      );
    const named = claims.filter(
      (claim) => isOnObject(claim) && (attribute === undefined || claim.setting === getRootName(attribute)),
    );
    return listObjects(named).map(creationKey);
  });
  return keys.length === 0 ? [[]] : keys;
}

/** Returns the errors with which the operations fail if an earlier change breaks their needs. */
export const deferOperationNeeds = (
  operations: readonly Operation[],
  mayBeTrusted: (user: string) => boolean,
): readonly DeferredError[] =>
  operations.flatMap((operation) => {
    if (operation.do !== "script" || operation.needs === undefined) return [];
    const { error, explanation } = operation.needs;
    return {
      error: { ...withoutFailureCause(asDiagnostic(error)), detail: `${error.detail} ${explanation}` },
      needs: operation.needs.listClaims(mayBeTrusted),
    };
  });

/**
 * Returns the error for a requirement that the host does not meet yet. An account counts as missing even if a step
 * creates it, because that step may come too late.
 *
 * @param found the result of querying the requirement
 */
export function deferUnmetRequirement(
  need: Requirement,
  found: ReadResult<RequirementFacts>,
  plannedClaims: PlannedClaims | undefined,
): readonly DeferredError[] {
  const others: PlannedClaims = (type) =>
    (plannedClaims?.(type) ?? []).filter(({ key }) => key[0] !== `${type}:${need.name}`);
  const key = need.type === "space" ? [] : creationKey([`${need.type}:${need.name}`]);
  return reportUnmetRequirement(need, found, false, others)
    .filter(({ severity }) => severity === "error")
    .map((error) => ({ error, dependsOn: [key] }));
}

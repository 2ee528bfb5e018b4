/**
 * @module Runs the apply logic of a step on the facts that the plan has read, without performing any operation. The
 * result holds unless an earlier change affects the step, which `planned-sequence.ts` decides for the whole plan.
 */

import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { Key } from "../../model/key.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ClaimKey } from "../../resources/framework/claim.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toPlanRequest } from "../../resources/framework/hook-requests.ts";
import type { PlanContext, Requirement } from "../../resources/framework/kind.ts";
import type { Operation, Refusal } from "../../resources/framework/operation.ts";
import { reportUnmetRequirement } from "../../resources/framework/requirements/check-requirement.ts";
import type { RequirementFacts } from "../../resources/framework/requirements/facts.ts";
import { notKnownYet, selectPlanDiagnostics } from "../../resources/framework/setting-diagnostics.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { at, pathEquals } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { createStepApply } from "../apply/apply-step.ts";
import { decideOperations } from "../apply/converge.ts";
import type { Claim } from "../claims/old-claims.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import type { DeferredError } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/** A planned create, update or replacement. */
interface ForecastInput extends Pick<PlannedValuesAndAction, "planned" | "decision"> {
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
  kind: AnyStepImplementation,
  { planned, decision, config, prior, priorPrivate, kept }: ForecastInput,
  found: ReadResult<unknown>,
): Promise<readonly Operation[] | undefined> {
  if (kind.program !== undefined || !isWhollyKnown(config)) return undefined;
  // The result is compared by value, because each plug-in has its own copy of the constant.
  if (found.state === "unreadable" && isDeepStrictEqual(found, notKnownYet)) return undefined;
  // With `-untrusted`, an object can be unreadable only because its script was not allowed to run.
  if (found.state === "unreadable" && isCheckoutUntrusted()) return undefined;
  const work = createStepApply(context, kind, {
    type: kind.type,
    prior: decision.action === "update" ? prior : nullValue(prior.type),
    planned,
    config,
    plannedPrivate: priorPrivate,
    kept,
    decision,
  });
  return (await decideOperations(work, found)).operations;
}

/**
 * Returns the errors with which the apply would fail if nothing else changed the host.
 *
 * @param checked the diagnostics of the kind's plan checks. A kind may deliberately report a refusal as a warning, so
 *   that a problem on one host does not block the others.
 */
export function listExpectedErrors(
  checked: readonly Diagnostic[],
  operations: readonly Operation[] = [],
): readonly Diagnostic[] {
  const reported = selectPlanDiagnostics(checked, false);
  const errors = reported.filter(({ severity }) => severity === "error");
  const refusal = operations.find((operation) => operation.do === "refuse");
  if (errors.length > 0 || operations.length === 0) return errors;
  if (refusal === undefined)
    return reported.filter(announcesFailure).map((warning) => ({ ...warning, severity: "error" }));
  if (reported.length === 0) return [toError(refusal)];
  // This problem is a warning only because the check does not know the deletions of the run.
  return reported.flatMap((one) => (one.code === "path-type-conflict" ? { ...one, severity: "error" } : []));
}

/** Checks whether a warning states that the step will fail. It is a warning only so that other hosts can proceed. */
export const announcesFailure = ({ code }: Diagnostic): boolean =>
  code === "git-local-changes" || code === "git-remote-unreadable";

/** The codes of the errors that depend only on the objects at the paths of their step. */
const pathErrorCodes: ReadonlySet<string> = new Set([
  "directory-change-blocked",
  "directory-not-empty",
  "file-assembly-blocked",
  "file-change-blocked",
  "file-edit-blocked",
  "file-not-found",
  "git-local-changes",
  "link-change-blocked",
  "not-a-directory",
  "path-type-conflict",
  "tree-change-blocked",
]);

/** The codes of the errors that depend only on the packages that their step involves. */
const softwareErrorCodes: ReadonlySet<string> = new Set([
  "held-package-change",
  "package-held",
  "unrequested-package-removal",
]);

/** The codes of the errors that depend only on the existing users and groups. */
const accountErrorCodes: ReadonlySet<string> = new Set(["gid-in-use", "group-in-use", "uid-in-use"]);

/** Returns the keys of the claimed objects whose absence an error reports. */
const listMissingKeys = (
  { code, attribute = [] }: Diagnostic,
  claims: readonly Claim[],
): readonly ClaimKey[] =>
  code === "referenced-object-not-found"
    ? claims.flatMap(({ key, uses, setting }) =>
        uses === "existing" && pathEquals(attribute, at(setting)) ? [key] : [],
      )
    : [];

/**
 * Adds the possible cause to an error that an earlier change may resolve.
 *
 * @param claims the claims of the step that reports the error
 */
export function deferError(
  error: Diagnostic,
  found: ReadResult<unknown>,
  { login }: Session,
  claims: readonly Claim[],
): DeferredError {
  const keys = listMissingKeys(error, claims);
  if (keys.length > 0) return { error, cause: { type: "objects", keys } };
  if (accountErrorCodes.has(error.code)) return { error, cause: { type: "account" } };
  if (softwareErrorCodes.has(error.code)) return { error, cause: { type: "software" } };
  if (error.code === "absent-package-required") return { error, cause: { type: "repositories" } };
  // Whether another user than root can read a path also depends on that user's groups.
  const dependsOnGroups = found.state === "unreadable" && getEffectiveUser(login) !== "root";
  if (!pathErrorCodes.has(error.code)) return { error, cause: { type: "unknown" } };
  const aspect =
    error.code === "file-not-found" ? "existence" : error.failureCause === "unsafe-path" && "trust";
  return { error, cause: { type: "paths", dependsOnGroups, ...(aspect && { aspect }) } };
}

/** Returns the errors with which the operations would fail if an earlier change let other users modify their paths. */
export const deferTrustRequirements = (
  operations: readonly Operation[],
  { login }: Session,
): readonly DeferredError[] =>
  operations.flatMap((operation) => {
    if (operation.do !== "script" || operation.needsTrustedPath === undefined) return [];
    const { path, owner, refusal } = operation.needsTrustedPath;
    return {
      error: toError(refusal),
      cause: { type: "paths", aspect: "trust" },
      ifUntrusted: {
        path,
        trustedUsers: ["root", getEffectiveUser(login), ...(owner === undefined ? [] : [owner])],
      },
    };
  });

/** Converts the refusal of an operation into the error that the apply would report. */
export const toError = ({ code, summary, detail, failureCause }: Refusal): Diagnostic =>
  withFailureCause(errorDiagnostic(code, summary, detail), failureCause);

/** Returns the errors with which the apply fails if an earlier change starts to use the step's object. */
export const deferErrorsIfUsed = (
  kind: AnyStepImplementation,
  object: PlainObject,
  found: ReadResult<unknown>,
): readonly DeferredError[] =>
  (found.state === "present"
    ? (kind.plan?.checkIfUsed?.({ ...toPlanRequest(kind, object), facts: found.facts }) ?? [])
    : []
  ).map((error) => ({
    error,
    cause: { type: "unknown" },
    ifUsed: true,
  }));

/**
 * Returns the error for a requirement that the host does not meet yet. An account counts as missing even if a step
 * creates it, because that step may come too late.
 *
 * @param found the result of querying the requirement
 * @param object the result of reading the step's own object
 */
export function deferUnmetRequirement(
  need: Requirement,
  found: ReadResult<RequirementFacts>,
  object: ReadResult<unknown>,
  provided: PlanContext["provided"],
): readonly DeferredError[] {
  const name = need.type === "space" ? undefined : need.name;
  const others = (type: string) => new Set([...(provided?.(type) ?? [])].filter((one) => one !== name));
  return reportUnmetRequirement(need, found, object, false, others)
    .filter(({ severity }) => severity === "error")
    .map((error) => ({ error, cause: name === undefined ? { type: "unknown" } : { type: "account", name } }));
}

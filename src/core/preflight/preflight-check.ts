/**
 * @module Checks that a host still matches the plan, and blocks all further changes to the host if it does not (rule P5).
 *
 * The first request for a host checks all of its approved changes. A change that this check could not verify, for example
 * because the plan is not available, is checked in its own turn. A difference only counts if no earlier change of the
 * apply can have caused it. A caller that knows the whole plan checks the host itself, and sets `checked` in its requests.
 */

import { getDeclaredRoute, getRoute, getSshBlock } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isLiveRead, type StepKind } from "../../resources/framework/kind.ts";
import { getFields } from "../../values/nested-values.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { isEnabledObject } from "../forecast/instance-transition.ts";
import { getCurrentLogin } from "../host-lifecycle/current-login.ts";
import { assertNotFrozen } from "../hosts/frozen-host.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import { decideStoredRemoval } from "../objects/object-removal.ts";
import { getHostRecord, type StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { decodePlanned, type PlanFinding } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { mayHaveAltered } from "./applied-changes.ts";
import type { ApprovedChange } from "./approved-change.ts";
import {
  type ComparedChange,
  type Comparison,
  compareNewObject,
  compareStoredObject,
} from "./compare-with-plan.ts";
import type { HostCheckResult } from "./host-check-result.ts";

/**
 * Verifies that a step can be created, updated or deleted as it was planned.
 * @throws InstanceFailure if the host has changed since the plan, or is frozen
 */
export async function assertUnchangedSincePlan(scope: StepScope, request: ApplyRequest): Promise<void> {
  const { context, session } = scope;
  const [result] = await Promise.all([
    checkHostOnce(context, session, request),
    assertNotFrozen(context, session),
  ]);
  assertWritesAllowed(context, session);
  if (request.checked) return;
  await checkInTurn(scope, request, result);
}

/**
 * Verifies that a handler can run, which may be the first change to its host.
 * @throws InstanceFailure if the host has changed since the plan, or is frozen
 */
export async function assertHostUnchanged(
  context: ProviderContext,
  session: ReadOnlySession,
  request: ApplyRequest,
): Promise<void> {
  await Promise.all([checkHostOnce(context, session, request), assertNotFrozen(context, session)]);
  assertWritesAllowed(context, session);
}

function assertWritesAllowed({ writes }: ProviderContext, session: ReadOnlySession): void {
  const refusal = writes.refusal(getRoute(session));
  if (refusal !== undefined) throw new InstanceFailure(refusal);
}

/** Identifies the object that a change updates or deletes, or else the object that it creates. */
function getChangeKey({ type, prior, planned }: ApprovedChange): string {
  const isStored = isEnabledObject(prior);
  const id = getFields(isStored ? prior : planned)?.get("id")?.data;
  return JSON.stringify([type, isStored, typeof id === "string" ? id : null]);
}

/** Checks all approved changes of the request's host, unless an earlier request has done that. */
async function checkHostOnce(
  context: ProviderContext,
  session: ReadOnlySession,
  { prior, planned }: ApplyRequest,
): Promise<HostCheckResult | undefined> {
  const { listApprovedChanges, hostChecks } = context;
  if (listApprovedChanges === undefined) return undefined;
  const host = getDeclaredRoute(getSshBlock(isNull(planned) ? prior : planned));
  if (host === undefined) return undefined;
  return hostChecks.getOrInsertComputed(host, async () => {
    const result: HostCheckResult = { verified: new Set(), findings: new Map() };
    const changes = await listApprovedChanges(host);
    await Promise.all(changes.map((change) => checkAhead(context, session, change, result)));
    return result;
  });
}

/**
 * Checks an approved change before its turn, and adds it to `result`.
 * @param requester the session of the request that has started the check
 */
async function checkAhead(
  context: ProviderContext,
  requester: ReadOnlySession,
  approved: ApprovedChange,
  result: HostCheckResult,
): Promise<void> {
  const { type, prior, planned, plannedPrivate } = approved;
  const kind = context.kinds.get(type);
  if (kind?.role !== "step" || isLiveRead(kind)) return;
  const key = getChangeKey(approved);
  const { finding } = decodePlanned(plannedPrivate);
  if (finding !== undefined) result.findings.getOrInsert(key, []).push(finding);
  if (!canCheckAhead(context, kind, approved)) return;
  const login = isNull(planned) ? getCurrentLogin(context, type, prior, plannedPrivate) : undefined;
  const session = findSession(context, login ?? getSshBlock(isNull(planned) ? prior : planned));
  if (session === undefined) return;
  const change = { ...approved, config: nullValue(planned.type), ...(login && { login }) };
  const comparison = await compare({ context, session, kind }, change, finding && [finding]);
  if (comparison.isUnchanged) result.verified.add(key);
  // The plan during the apply determines whether the object is created again.
  if (comparison.createError === undefined || comparison.isRebuilt) return;
  refuseHost(context, requester, comparison.createError);
}

/** Checks whether a change affects its host, and the plan has everything that is needed to compare its object. */
function canCheckAhead(context: ProviderContext, kind: StepKind, change: ApprovedChange): boolean {
  const { prior, planned, plannedPrivate } = change;
  const { isHeld, finding } = decodePlanned(plannedPrivate);
  // A difference in an isolated step must fail only that step.
  if (isHeld || isIsolated(context, kind, change)) return false;
  if (!isEnabledObject(prior)) return finding !== undefined && !finding.needsConfig;
  // The plan may have read the object again with credentials or a login that the refresh did not have.
  if (credentialSettings(kind.schema).length > 0) return false;
  if (isEnabledObject(planned)) return valuesEqual(getSshBlock(prior)!, getSshBlock(planned)!);
  const data = decodePrivate(kind.schema, plannedPrivate);
  return decideStoredRemoval(kind, plainObject(prior), data, planned).outcome !== "keep";
}

/** Checks the change of a request, unless the check of its host has verified it. */
async function checkInTurn(
  scope: StepScope,
  request: ApplyRequest,
  result: HostCheckResult | undefined,
): Promise<void> {
  const { context, session, kind } = scope;
  const key = getChangeKey(request);
  if (result?.verified.has(key)) return;
  const { createError } = await compare(scope, request, result?.findings.get(key));
  if (createError === undefined) return;
  if (isIsolated(context, kind, request)) throw new InstanceFailure(createError("isolated"));
  refuseHost(context, session, createError);
  assertWritesAllowed(context, session);
}

/** Compares a change with the plan, and disregards a difference that this apply may have caused. */
async function compare(
  scope: StepScope,
  change: ComparedChange,
  findings: readonly PlanFinding[] | undefined,
): Promise<Comparison> {
  const inconclusive = { isUnchanged: false };
  if (getHostRecord(scope).applied?.isUnlimited) return inconclusive;
  const comparison = isEnabledObject(change.prior)
    ? await compareStoredObject(scope, change)
    : findings && (await compareNewObject(scope, change, findings));
  if (comparison?.createError === undefined) return comparison ?? inconclusive;
  // This follows the read, because a concurrent change may have begun during it.
  return (await mayHaveAltered(scope.context, scope.session, change)) ? inconclusive : comparison;
}

function refuseHost(
  { writes, plannedChanges }: ProviderContext,
  session: ReadOnlySession,
  createError: NonNullable<Comparison["createError"]>,
): void {
  const host = getRoute(session);
  writes.refuse(host, createError(plannedChanges.on(host).applied ? "stopped" : "untouched"));
}

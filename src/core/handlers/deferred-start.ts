/**
 * @module Leaves the failed start of a service to a later handler (rule C25). Otherwise a step that precedes the service's
 * files would fail in every apply once those files have stopped the service.
 */
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import { toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { RequiredStart } from "../../resources/framework/service-restart.ts";
import type { Value } from "../../values/value.ts";
import { type ConvergeResult, decideOperations, readAfterApply, verifiedResult } from "../apply/converge.ts";
import type { StartedStep } from "../apply/started-step.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Returns the stopped service that a step has started or tried to start. */
export function findServiceStart(
  { kind, desired, stored, found }: StartedStep,
  after: unknown,
): RequiredStart | undefined {
  const before = found.state === "absent" ? kind.read.absent : getFacts(found);
  if (before === undefined || kind.execution?.started === undefined) return undefined;
  const settings = withDefaults(kind, desired);
  const prior = stored && withDefaults(kind, stored);
  return kind.execution.started({ settings, prior, before, after });
}

/**
 * Completes a step that has done everything but start its service.
 *
 * @throws the step's error if anything else has failed, or if no handler follows
 */
export async function deferStart(step: StartedStep, error: unknown): Promise<ConvergeResult> {
  const { context, session, kind, request, desired, progress } = step;
  if (!(error instanceof InstanceFailure) || kind.execution?.started === undefined) throw error;
  if (error.diagnostic.code === "login-lockout") throw error;
  const precedesHandler = request.precedesHandler?.();
  // An external engine cannot defer a start, but a restore must know that the old files did not run (rule C24).
  if (!precedesHandler && (context.engine === "embedded" || isConnectionFailure(error.diagnostic)))
    throw error;
  try {
    const after = await readAfterApply(step, desired);
    const start = after.state === "present" ? findServiceStart(step, after.facts) : undefined;
    if (start && !precedesHandler) context.restarts.recordStart(getRoute(session), start, Number.NaN);
    if (start === undefined || !precedesHandler) throw error;
    const { operations } = await decideOperations(step, after);
    if (operations.some((one) => one.do === "refuse")) throw error;
    const result = verifiedResult(step, { ...desired, [start.setting]: null }, [], after);
    context.restarts.getDeferred(getRoute(session)).add(start.serviceKey);
    const detail = `${error.diagnostic.detail}\nLater steps may repair the service, so its last handler starts it instead.`;
    progress.note(warningDiagnostic("service-start-deferred", "Start of the service was deferred", detail));
    return result;
  } catch {
    throw error;
  }
}

/** Implements `Provider.hasDeferredStart`. */
export function hasDeferredStart(context: ProviderContext, kind: Kind, planned: Value): boolean {
  if (kind.role !== "action" || kind.restarts === undefined) return false;
  const session = findSession(context, getSshBlock(planned));
  if (session === undefined) return false;
  const deferred = context.restarts.hosts.get(getRoute(session))?.deferred;
  if (deferred === undefined || deferred.size === 0) return false;
  return deferred.has(kind.restarts(toObjectRequest(kind, plainObject(planned))).serviceKey);
}

/**
 * @module Leaves the failed start of a service to a later handler (rule C25). Otherwise a step that precedes the service's
 * files would fail in every apply once those files have stopped the service.
 */
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { getFacts, type ReadResult } from "../../resources/framework/fact-query.ts";
import { toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { RequiredStart } from "../../resources/framework/service-restart.ts";
import type { Value } from "../../values/value.ts";
import {
  type ConvergeResult,
  converge,
  decideOperations,
  readAfterApply,
  verifiedResult,
} from "../apply/converge.ts";
import type { StartedStep } from "../apply/started-step.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { hasRestoredService } from "../restore/index.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { meetsHandlerNeed } from "./meets-handler-need.ts";
import { listReplacedHandlers } from "./replaced-handlers.ts";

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

/** Like {@link converge}, but leaves a failed start to a later handler. Single steps and retries in a batch both use it. */
export const convergeOrDeferStart = (
  step: StartedStep,
  before: ReadResult<unknown>,
): Promise<ConvergeResult> => converge(step, before).catch((error) => deferStart(step, error));

/**
 * Completes a step that has done everything but start its service.
 *
 * @throws the step's error if anything else has failed, or if no handler follows
 */
async function deferStart(step: StartedStep, error: unknown): Promise<ConvergeResult> {
  const { context, session, kind, request, desired, progress } = step;
  if (!(error instanceof InstanceFailure) || kind.execution?.started === undefined) throw error;
  if (error.diagnostic.code === "login-lockout") throw error;
  if (isConnectionFailure(error.diagnostic)) throw error;
  try {
    const after = await readAfterApply(step, desired);
    const start = after.state === "present" ? findServiceStart(step, after.facts) : undefined;
    if (start === undefined) throw error;
    if (!precedesHandler(context, session, request, start)) {
      // A restore must know that the old files did not run (rule C24).
      context.restarts.recordStart(getRoute(session), start, Number.NaN);
      throw error;
    }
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

/**
 * Checks whether a later handler acts on the service of a step or handler. A direct run knows only the handlers that it has
 * deleted to replace them, and those that a restore has left pending.
 *
 * @param start the failed start of a step
 */
export function precedesHandler(
  context: ProviderContext,
  session: ReadOnlySession,
  request: ApplyRequest,
  start?: RequiredStart,
): boolean {
  if (request.precedesHandler !== undefined) return request.precedesHandler();
  const instance = { type: request.type, after: request.planned };
  const replaced = listReplacedHandlers(context, session);
  if (replaced.some(({ type, prior }) => meetsHandlerNeed(instance, { type, after: prior }))) return true;
  return start !== undefined && hasRestoredService(context, session, start.serviceKey);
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

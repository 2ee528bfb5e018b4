/**
 * @module Fails the plan of an external engine for a removal that its apply must not attempt. A failure during the apply
 * comes too late, because the engine may already have destroyed the resource that holds the host's key.
 */

import { appendDetail, type Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { getDeletionCause } from "../handlers/before-action.ts";
import { hostError } from "../hosts/host-diagnostics.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { goneHostAdvice } from "./forget-gone-host.ts";
import { checkRemovalIsUnambiguous } from "./forget-removed-host.ts";

/** Returns an error if a planned removal would act on a host that may be forgotten, or that refuses the login. */
export async function checkRemoval(
  context: ProviderContext,
  { type, prior, priorPrivate, login }: PlanRequest,
  planned: PlanResponse,
): Promise<Diagnostic | undefined> {
  if (context.engine === "embedded") return undefined;
  const kind = context.kinds.get(type)!;
  const actsOnHost =
    kind.role === "action"
      ? getDeletionCause(prior, planned.private) !== undefined
      : planned.decision.keeps === undefined;
  if (!actsOnHost || context.walk.isReplanningDestroys) return undefined;
  const ambiguity = checkRemovalIsUnambiguous(context, prior);
  if (ambiguity !== undefined) return ambiguity;
  // Conn3x may still decide to forget the host once the plan is complete.
  if (context.engine === "attached" && context.configured.now.isHostForgotten(getSshBlock(prior)) !== "no")
    return undefined;
  const session = findSession(context, login ?? getSshBlock(prior));
  if (session === undefined || !decodePrivate(kind.schema, priorPrivate).unread) return undefined;
  const failure = await context.machines.findConnectionFailure(session);
  if (failure?.code !== "login_refused") return undefined;
  return session.login.refusalAdvice ? hostError(failure) : appendDetail(hostError(failure), goneHostAdvice);
}

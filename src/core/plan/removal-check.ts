/**
 * @module Runs the plan checks for a removal, so that the plan can show which other objects would be removed with it.
 */

import { getHostIdentity } from "../../host/login/index.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { downgradePersistentErrors } from "../../resources/framework/setting-diagnostics.ts";
import type { Decision } from "../../revision/decision.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { wasSkipped } from "../../revision/skip.ts";
import type { PlainObject } from "../../values/plain.ts";
import { isNull, type Value } from "../../values/value.ts";
import { sshOf } from "../apply/applied.ts";
import { goingOf, withClaims } from "../apply/claims.ts";
import { type Context, Failure, sessionFor } from "../context.ts";
import { withRemovableMembers } from "../members/track-members.ts";
import { keptOnRemoval } from "../objects/removes-object.ts";
import { plainObject } from "../objects.ts";
import type { PlanRequest } from "../provider.ts";
import type { AnyStep } from "../read/ours.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { aroundRun, besidesIn, lookAt, nothingSeen, type PlanOutlook } from "./plan-outlook.ts";

type Removal = Pick<PlanRequest, "prior" | "priorPrivate" | "login" | "forgets" | "mayFollow">;

/**
 * Runs the plan checks for an object that will be deleted. Connection and login failures are ignored, because the
 * refresh has already reported them.
 */
export async function checkRemoval(
  context: Context,
  kind: Kind,
  { prior, priorPrivate, login, forgets, mayFollow = false }: Removal,
  decision: Decision,
  planned: Value,
): Promise<PlanOutlook> {
  if (kind.role === "action" || (kind.removalSettings === undefined && kind.leftover === undefined))
    return nothingSeen;
  if (forgets || isNull(prior) || wasSkipped(fieldsOf(prior)) || !ends(decision, planned)) return nothingSeen;
  const stored = plainObject(prior);
  const data = decodePrivate(kind.schema, priorPrivate);
  if (keptOnRemoval(kind, stored, data) !== undefined) return nothingSeen;
  try {
    const session = sessionFor(context, login ?? sshOf(prior));
    if (context.down.has(session)) return nothingSeen;
    const look = kind.leftover?.(stored);
    const [outlook, left] = await Promise.all([
      checkGone(context, kind, session, {
        stored: withRemovableMembers({ context, session, kind }, stored, data),
        data,
        mayFollow,
      }),
      look === undefined ? [] : lookAt(context, session, look),
    ]);
    return { ...outlook, diagnostics: [...outlook.diagnostics, ...left] };
  } catch (error) {
    if (error instanceof HostError || error instanceof Failure) return nothingSeen;
    throw error;
  }
}

interface Stored {
  readonly stored: PlainObject;
  readonly data: PrivateData;
  readonly mayFollow: boolean;
}

async function checkGone(
  context: Context,
  kind: AnyStep,
  session: Session,
  { stored, data, mayFollow }: Stored,
): Promise<PlanOutlook> {
  if (kind.removalSettings === undefined) return nothingSeen;
  const gone = kind.removalSettings(stored);
  const host = getHostIdentity(session);
  context.plannedChanges.takeAway(host, kind.type, kind.removedNames?.(gone) ?? []);
  if (kind.planCheck === undefined) return nothingSeen;
  const found = await context.facts.read(session, kind, gone, "plan_check");
  const going = goingOf(context, host, kind);
  const prior = withClaims(kind, stored, data);
  const checked = kind.planCheck(gone, found, {
    prior,
    removals: going,
    hasOtherChanges: mayFollow,
    ...aroundRun(context, session),
  });
  return {
    diagnostics: downgradePersistentErrors(checked, mayFollow),
    ...besidesIn(kind, found, gone, going),
  };
}

/**
 * Checks whether a decision removes the stored object, through a delete, a replacement or a `when` that becomes false.
 */
const ends = ({ action }: Decision, planned: Value): boolean =>
  action === "delete" || action === "replace" || (action === "update" && wasSkipped(fieldsOf(planned)));

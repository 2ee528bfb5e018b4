/**
 * @module The preflight check (rule P5). Before the first write to a host, it verifies that the objects to be changed still
 * match the plan. If they do not, the run makes no changes to that host. After the first write, a difference may be
 * caused by an earlier step, so the apply converges from the current state instead.
 *
 * The embedded engine checks all instances of a host at once and sets `checked` in its requests. With external engines,
 * each instance is checked separately until the first write.
 */
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import { findChangesSincePlan } from "../../revision/changes-since-plan.ts";
import { getFields } from "../../revision/proposed-object.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { plainObject } from "../object-conversion.ts";
import type { ApplyRequest } from "../provider.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { readResource } from "../read/read-resource.ts";
import type { AnyStepKind } from "../read/step-facts.ts";
import { getSshBlock } from "./apply-response.ts";

/**
 * Verifies that the object of an update or delete has not changed since the plan was created.
 * @throws Failure if the host has changed since the plan
 */
export async function assertUnchangedSincePlan(
  context: ProviderContext,
  kind: AnyStepKind,
  session: Session,
  request: ApplyRequest,
): Promise<void> {
  const host = getHostIdentity(session);
  assertWritesAllowed(context.writes.refusal(host));
  const { prior, planned, checked = false, plannedPrivate } = request;
  if (checked || isNull(prior) || context.writes.hasBegun(host)) return;
  const login = isNull(planned) ? request.login : getSshBlock(planned);
  const { state, diagnostics } = await readResource(
    context,
    {
      type: kind.type,
      current: prior,
      private: plannedPrivate,
      ...(login === undefined || isNull(login) || !isWhollyKnown(login) ? {} : { login }),
    },
    "again",
  );
  // A read error is reported later, by the apply itself.
  if (hasErrors(diagnostics)) return;
  const differing = findChangesSincePlan(kind.schema, {
    prior: getFields(prior)!,
    planned: getFields(planned),
    now: getFields(state),
  });
  if (differing === undefined) return;
  // Another instance may have started to write during the read.
  const isUntouched = !context.writes.hasBegun(host);
  const changed = hostChangedError(String(kind.id.of(plainObject(prior))), differing, isUntouched);
  context.writes.refuse(host, changed);
  throw new InstanceFailure(changed);
}

/**
 * Records that the run is about to write to a host. This is the last point at which a failed preflight check of another
 * instance can stop the write.
 * @throws Failure if the host has changed since the plan
 */
export function beginWriting(context: ProviderContext, session: Session): void {
  assertWritesAllowed(context.writes.begin(getHostIdentity(session)));
}

/** Throws a `InstanceFailureRecord` with the given diagnostic if writes to a host have been refused. */
export function assertWritesAllowed(refusal: Diagnostic | undefined): void {
  if (refusal !== undefined) throw new InstanceFailure(refusal);
}

/**
 * Creates the error for an object that has changed on its host since the plan was created.
 * @param object the ID of the object
 * @param names the settings that have changed, or an empty list if the object no longer exists
 * @param isUntouched whether this run has not yet written to the host
 */
export function hostChangedError(object: string, names: readonly string[], isUntouched = true): Diagnostic {
  const change = names.length === 0 ? "no longer exists" : `has changed (${names.join(", ")})`;
  const done = isUntouched ? "No changes were made" : "No further changes are made";
  return errorDiagnostic(
    "host-changed-since-plan",
    "Host has changed since the plan",
    `${object} ${change}, so the plan is out of date. ${done} to this host. Create a new plan with refresh enabled, then apply it.`,
  );
}

/**
 * @module Checks that a host still matches the plan before an apply first changes it. If it does not, the host is left
 * untouched (rule P5). The check is skipped after the first change, because an earlier step could then be the cause of
 * a difference.
 * The embedded engine checks all resources on a host at once and sets `checked` in its requests. With OpenTofu or
 * Terraform, each resource is checked just before it is applied, as long as the host has not been changed yet.
 */

import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import { findChangesSincePlan } from "../../revision/changes-since-plan.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { assertNotFrozen } from "../hosts/frozen-host.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import { InstanceFailure } from "../provider-context.ts";
import { readResource } from "../read/read-resource.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Verifies that a resource that is about to be updated or deleted has not changed on the host since the plan was
 * created.
 * @throws InstanceFailure if the host has changed since the plan, or is frozen
 */
export async function assertUnchangedSincePlan(scope: StepScope, request: ApplyRequest): Promise<void> {
  await Promise.all([assertNotFrozen(scope.context, scope.session), compareWithPlan(scope, request)]);
}

async function compareWithPlan({ context, session, kind }: StepScope, request: ApplyRequest): Promise<void> {
  const host = getRoute(session);
  assertWritesAllowed(context.writes.refusal(host));
  const { prior, planned, checked = false, plannedPrivate } = request;
  if (checked || isNull(prior) || context.writes.hasBegun(host)) return;
  const login = isNull(planned) ? request.login : getSshBlock(planned);
  const hasKnownLogin = login !== undefined && !isNull(login) && isWhollyKnown(login);
  const { state, diagnostics } = await readResource(
    context,
    { type: kind.type, current: prior, private: plannedPrivate, ...(hasKnownLogin && { login }) },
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
  const id = String(formatId(kind, plainObject(prior)));
  if (isIsolated(context, kind, request))
    throw new InstanceFailure(hostChangedError(id, differing, "isolated"));
  // Another resource may have started to change the host while this one was being read.
  const changed = hostChangedError(id, differing, context.writes.hasBegun(host) ? "stopped" : "untouched");
  context.writes.refuse(host, changed);
  throw new InstanceFailure(changed);
}

/**
 * Throws `refusal` as an `InstanceFailure` if it is set. It is set when changes to a host are blocked because the plan
 * is out of date.
 */
export function assertWritesAllowed(refusal: Diagnostic | undefined): void {
  if (refusal !== undefined) throw new InstanceFailure(refusal);
}

const outcomes = {
  untouched: "No changes were made to this host.",
  stopped: "No further changes will be made to this host.",
  isolated: "This step was not applied.",
};

/**
 * Creates the error for an object that has changed on its host since the plan was created.
 * @param object the ID of the object
 * @param names the settings that have changed, or an empty list if the object no longer exists
 */
export function hostChangedError(
  object: string,
  names: readonly string[],
  outcome: keyof typeof outcomes,
): Diagnostic {
  const change = names.length === 0 ? "no longer exists" : `has changed (${names.join(", ")})`;
  return errorDiagnostic(
    "host-changed-since-plan",
    "Host has changed since the plan",
    `${object} ${change}, so the plan is out of date. ${outcomes[outcome]} Create a new plan with refresh enabled, then apply it.`,
  );
}

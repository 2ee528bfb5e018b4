/**
 * @module Plans the destroy of an instance that grants access. Removing its step ends that access, whereas a destroy run or
 * the removal of its host only stops managing it (rule G4).
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { revokesExistingAccess } from "../../revision/plan-decision.ts";
import { prependDiagnostics } from "../apply/apply-response.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { decideStoredRemoval, declaresGrants } from "../objects/object-removal.ts";
import { planResource } from "../plan/plan-resource.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { describeObject } from "../review/describe-object.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { StoredObject } from "./other-plans.ts";
import { isDelegated } from "./removal-evidence.ts";

/** Plans a destroy. Under plain OpenTofu and Terraform, it fails if the result depends on a cause that is not known. */
export async function planDestroy(context: ProviderContext, request: PlanRequest): Promise<PlanResponse> {
  const { type, prior, priorPrivate, kept = [] } = request;
  const kind = context.kinds.get(type)!;
  if (kind.role === "action") return planResource(context, request);
  const stored = plainObject(prior);
  const current = decodePrivate(kind.schema, priorPrivate);
  const hasGrants = declaresGrants(kind, stored, current);
  if (kind.removal?.revokes === undefined && !hasGrants) {
    // A destroy that has failed may have stored the keys of its own plan.
    const isCurrent = kept.length === 0 && current.kept === undefined;
    const updated = isCurrent ? priorPrivate : updatePrivate(kind.schema, priorPrivate, { kept });
    return planResource(context, { ...request, priorPrivate: updated });
  }
  const data = { ...current, removalCause: undefined, kept: [] };
  const revokes = decideStoredRemoval(kind, stored, data).outcome === "revoke";
  // The other plans show the cause, and the grants in a file that must stay.
  const needsOtherPlans = request.keepsAccess === undefined || hasGrants;
  const isOpen = revokes && !request.keepsAccess && needsOtherPlans;
  if (isOpen) await context.walk.otherPlans?.wait(prior);
  const keepsAccess = request.keepsAccess ?? inferKeepsAccess(context, request);
  const response = await planResource(context, {
    ...request,
    priorPrivate: updatePrivate(kind.schema, priorPrivate, {
      removalCause: keepsAccess ? "released" : undefined,
      kept,
    }),
  });
  if (keepsAccess !== undefined || !revokesExistingAccess(response.decision)) return response;
  if (context.walk.isReplanningDestroys) return response;
  // The response revokes the access, which is right unless the host has been removed.
  const unconfirmed = await context.walk.otherPlans?.confirmHost(request);
  return unconfirmed ? prependDiagnostics([unknownCauseError(unconfirmed)], response) : response;
}

/** Returns whether the host of an instance has left the configuration, or undefined if the provider cannot determine that. */
function inferKeepsAccess(
  { engine, walk, configured }: ProviderContext,
  { prior }: PlanRequest,
): boolean | undefined {
  if (engine === "embedded" || isDelegated(prior) || walk.removals.hasPlannedOnHost(prior)) return false;
  const isListed = configured.now.isHostListed(getSshBlock(prior));
  if (isListed !== undefined) return !isListed;
  // Conn3x has already reported the removed steps, so only a key is gone, and nothing else is left on its host.
  return engine === "attached" ? true : undefined;
}

const unknownCauseError = ({ type, prior }: StoredObject): Diagnostic =>
  errorDiagnostic(
    "access-removal-ambiguous",
    `Cannot determine whether to revoke access: ${describeObject(type, prior)}`,
    `The access must be revoked if its step was removed, and must stay if the host ${describeStoredHost(prior)} was removed. OpenTofu and Terraform do not report which one happened. Run "conn3x apply -engine=tofu" (or -engine=terraform), which can distinguish them. Alternatively, restore the step and its host, and apply one of these settings before you remove them:\n\n- To revoke the access, set when = false.\n- To keep the access, set on_remove = "keep".`,
  );

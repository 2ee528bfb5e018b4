/**
 * @module Decides whether deleting the instance of a `before` action runs the action (rule C16).
 *
 * The instance is deleted in three cases. A watched change replaces it, and removing the host destroys it. Both must run
 * the action. Removing the action, or one of its targets, also destroys it, but must not drain a host that no `after`
 * action would return to service. The plugin protocol does not distinguish the last two cases, so the compiler lists
 * the declared actions in the provider's `maintenance_actions` setting.
 */

import { appendDetail, type Diagnostic } from "../../diagnostics/diagnostic.ts";
import {
  getMaintenanceField,
  getMaintenancePhase,
  withAnyTarget,
} from "../../revision/handlers/maintenance-action.ts";
import type { KeepOnHostReason } from "../../revision/plan-decision.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isPlainObject, type PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePrivateField, encodePrivateField } from "../stored/private-data.ts";

/** The purpose of a `before` action's run: a watched `change`, or the `removal` of the host from the configuration. */
export type MaintenanceCause = "change" | "removal";

export const isBeforeAction = (object: Value): boolean => getMaintenancePhase(object) === "before";

/**
 * Returns the private data to store with an action. The compiler cannot list the actions of downloaded modules and
 * hand-written resources, so these are marked, and run on every deletion.
 */
export const encodeActionPrivate = (context: ProviderContext, object: Value): Uint8Array =>
  isBeforeAction(object) && !isListed(context, object)
    ? encodePrivateField({ unlisted: true })
    : new Uint8Array();

function isListed({ configured }: ProviderContext, object: Value): boolean {
  const name = getMaintenanceField(object, "name") ?? "";
  return [name, withAnyTarget(name)].some((one) => configured.now.maintenanceActions.has(one));
}

/** Returns the reason why deleting or replacing the instance of a `before` action does not run it, if there is one. */
export function findReasonNotToRun(
  context: ProviderContext,
  { prior, config, priorPrivate }: Pick<PlanRequest, "prior" | "config" | "priorPrivate">,
): KeepOnHostReason | undefined {
  const { abandoned, unlisted } = decodePrivateField(priorPrivate) ?? {};
  if (abandoned === "host_gone" || abandoned === "host_replaced") return abandoned;
  return isNull(config) && unlisted !== true && !isListed(context, prior) ? "no_object" : undefined;
}

/** Returns the private data that passes the planned deletion of a `before` action to the apply. */
export function planBeforeActionDeletion(context: ProviderContext, request: PlanRequest): Uint8Array {
  const deletion = findReasonNotToRun(context, request) === undefined ? "removal" : "silent";
  return encodePrivateField({ ...decodePrivateField(request.priorPrivate), deletion });
}

/** Returns the cause for which the deletion of an action's instance runs the action, or undefined if it does not. */
export function getDeletionCause(prior: Value, plannedPrivate: Uint8Array): MaintenanceCause | undefined {
  if (!isBeforeAction(prior) || wasSkipped(getFields(prior))) return undefined;
  const { deletion, abandoned } = decodePrivateField(plannedPrivate) ?? {};
  if (deletion === "silent" || abandoned !== undefined) return undefined;
  return deletion === "removal" ? "removal" : "change";
}

/** Passes the cause to a command in `CONN3X_MAINTENANCE`. Actions without an `environment` setting are unchanged. */
export function withCauseVariable(settings: PlainObject, cause: MaintenanceCause): PlainObject {
  const { environment } = settings;
  if (environment === undefined) return settings;
  const configured = isPlainObject(environment) ? environment : {};
  return { ...settings, environment: { CONN3X_MAINTENANCE: cause, ...configured } };
}

/** Adds the way around a failed `before` action to its error, and explains why an edit has not repaired the action. */
export function withBeforeActionAdvice(
  error: Diagnostic,
  action: Value,
  cause: MaintenanceCause,
): Diagnostic {
  const host = getMaintenanceField(action, "host");
  const name = getMaintenanceField(action, "name");
  const bypass = `If the change cannot wait, accept an outage of ${host}: run "conn3x apply" with -limit=${host} -exclude=${name?.replace(/\/[^/]*$/, "")}, which skips the maintenance block. `;
  const canBypass = cause === "change" && Boolean(host) && Boolean(name);
  return appendDetail(
    error,
    `${canBypass ? bypass : ""}A "before" action uses its stored settings, so an edit of the action takes effect only after an apply without other changes.`,
  );
}

/** @module Finds the changes that need an object that a hold keeps deleted or stopped, and that might undo that (rule D1). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { type Claim, getConfiguredKey, isOnObject } from "../../model/claim.ts";
import { containsKey, isSameKey } from "../../model/key.ts";
import { toConfigRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { listClaims, listDeclaredClaims } from "../claims/list-claims.ts";
import { appliesObject, isEnabledObject } from "../forecast/instance-transition.ts";
import { withoutDigest } from "../objects/without-digest.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Returns an error if a change needs a missing object of a held step that has been planned already, or if a handler needs
 * a value that such a step does not restore. The object of a creation that fails this way then counts as missing too.
 * The embedded engine skips the change instead of failing.
 */
export function checkHeldNeeds(
  context: ProviderContext,
  kind: Kind,
  prior: Value,
  { planned, decision }: PlannedValuesAndAction,
): Diagnostic | undefined {
  const session = isEnabledObject(planned) ? findSession(context, getSshBlock(planned)) : undefined;
  if (session === undefined) return undefined;
  const host = getRoute(session);
  const { heldMissing, held: heldSteps } = context.plannedChanges.on(host);
  const change = { type: kind.type, decision, before: prior, after: planned };
  const unrepaired = kind.role === "action" ? heldSteps : [];
  if (heldMissing.length === 0 && unrepaired.length === 0) return undefined;
  if (!appliesObject(change)) return undefined;
  const realNames = context.names.of(host);
  const needs =
    kind.role === "step" ? listClaims(kind, planned, { realNames }) : listHandlerNeeds(kind, planned);
  for (const { held, ...missing } of heldMissing) {
    const objects = listClaims(missing.kind, missing.object, { realNames }).filter(suppliesObject);
    const need = needs.find(
      (one) => one.role !== "forbids" && objects.some((object) => contains(object, one)),
    );
    if (need === undefined) continue;
    if (kind.role === "step" && !isEnabledObject(prior)) heldMissing.push({ kind, object: planned, held });
    return errorDiagnostic(
      "needs-held-object",
      "Required object is missing and held",
      `This ${kind.role === "step" ? "step" : "handler"} cannot be applied without the ${held.kind.name} ${withoutDigest(String(plainObject(held.object).id))}, which was deleted outside Conn3x. The "drift" block of that step keeps it deleted. To apply both, end that hold.`,
      { attribute: at(need.setting === "id" ? "ssh" : need.setting) },
    );
  }
  for (const step of unrepaired) {
    const sets = (object: Value, { key, value }: Claim) =>
      listDeclaredClaims(step.kind, object, { realNames }).some(
        (one) => one.role === "sets" && isSameKey(one.key, key) && one.value === value,
      );
    const need = needs.find((one) => sets(step.config, one) && !sets(step.object, one));
    if (need === undefined) continue;
    return errorDiagnostic(
      "needs-held-object",
      "Required object is changed and held",
      `This handler cannot run, because the ${step.kind.name} ${String(plainObject(step.object).id)} was stopped or masked outside Conn3x. The "drift" block of that step keeps it so. To run the handler, end that hold.`,
      { attribute: at(need.setting) },
    );
  }
  return undefined;
}

const suppliesObject = (claim: Claim): boolean =>
  isOnObject(claim) && (claim.role === "sets" || claim.role === "delivers" || claim.identifies === true);

const contains = (outer: Claim, inner: Claim): boolean =>
  containsKey(outer.key, inner.key) || containsKey(getConfiguredKey(outer), getConfiguredKey(inner));

/** A maintenance action has no needs, because it must never be skipped. */
function listHandlerNeeds(kind: Extract<Kind, { role: "action" }>, planned: Value): readonly Claim[] {
  const object = plainObject(planned);
  const needs = object.maintenance === null ? kind.needs?.(toConfigRequest(kind, object)) : undefined;
  return needs?.flatMap(({ claims }) => claims) ?? [];
}

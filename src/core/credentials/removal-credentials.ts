/** @module Checks during the plan that the credentials for a deletion are available. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import { isNull } from "../../values/value.ts";
import { findReasonNotToRun, isBeforeAction } from "../handlers/before-action.ts";
import { decideStoredRemoval } from "../objects/object-removal.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { restoreCredentials, undeletableError } from "./restore-credentials.ts";

/**
 * Prepares the checks of a change that deletes an object or runs a `before` action.
 *
 * @returns the request with the credentials in its prior state, or the error if a credential is missing
 */
export async function withRemovalCredentials(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  { action }: Decision,
): Promise<{ readonly request: PlanRequest; readonly errors: readonly Diagnostic[] }> {
  const { prior, priorPrivate, config } = request;
  const unchanged = { request, errors: [] };
  if (credentialSettings(kind.schema).length === 0 || isNull(prior) || wasSkipped(getFields(prior)))
    return unchanged;
  const isSkipped = kind.role === "step" && action === "update" && isSkippedByCondition(getFields(config)!);
  if (action !== "delete" && action !== "replace" && !isSkipped) return unchanged;
  if (request.forgets || isLeftAlone(context, kind, request)) return unchanged;
  // The deletion that is part of a replacement is a separate request without a configuration.
  const instance = isSkipped ? { prior, private: priorPrivate, config } : { prior, private: priorPrivate };
  const restored = await restoreCredentials(context, kind, instance, "delete");
  const isRequired = restored.missing.length > 0 && !isDeclaredAbsent(plainObject(prior));
  const completed = { ...request, prior: restored.object };
  return {
    request: restored.isIncomplete ? { ...completed, forgets: true } : completed,
    errors: isRequired ? [undeletableError(kind, restored)] : [],
  };
}

function isLeftAlone(context: ProviderContext, kind: Kind, request: PlanRequest): boolean {
  const { prior, priorPrivate, config } = request;
  if (kind.role === "action")
    return !isBeforeAction(prior) || findReasonNotToRun(context, request) !== undefined;
  const data = decodePrivate(kind.schema, priorPrivate);
  return decideStoredRemoval(kind, plainObject(prior), data, config).outcome === "keep";
}

/** @module Applies a read, such as `stat`, by reading its host at the position of the step (rule L2). */

import { errorDiagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { LiveReadKind } from "../../resources/framework/kind.ts";
import { getFields } from "../../values/nested-values.ts";
import { boolValue, isUnknown, objectValue, unknownValue } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { failureResponse } from "../apply/apply-response.ts";
import { applyStep } from "../apply/apply-step.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { getSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Reads the results. If they differ from those in the plan, the embedded engine gets the new ones and checks their users.
 * An external engine accepts only the planned ones, so the read fails, unless `known_in_plan` allows them to be outdated.
 */
export async function applyLiveRead(
  context: ProviderContext,
  kind: LiveReadKind,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  const planned = getFields(request.planned)!;
  const { results } = kind.liveRead;
  const open = new Map([...planned, ["outdated", boolValue(false)]]);
  for (const name of results) open.set(name, unknownValue(planned.get(name)!.type));
  const response = await applyStep(context, kind, { ...request, planned: objectValue(open), checked: true });
  if (hasErrors(response.diagnostics)) return response;
  const state = new Map(getFields(response.state));
  const shown = results.filter((name) => !isUnknown(planned.get(name)!));
  const differs = shown.some((name) => !valuesEqual(planned.get(name)!, state.get(name)!));
  const isSuspect = differs && isUnknown(planned.get("outdated")!);
  const isPinned = planned.get("known_in_plan")!.data === true;
  const diagnostics = [...response.diagnostics, ...kind.liveRead.listWarnings(plainObject(response.state))];
  if (isSuspect && !isPinned) {
    if (context.engine === "embedded") return { ...response, diagnostics, hasOutdatedPlan: true };
    if (hasChangedHost(context, request)) return failureResponse(request, changedResultError);
  }
  const isOutdated = isSuspect && isPinned;
  for (const name of shown) state.set(name, planned.get(name)!);
  state.set("outdated", boolValue(isOutdated));
  if (isOutdated) diagnostics.push(outdatedWarning);
  return { ...response, state: objectValue(state), diagnostics };
}

const hasChangedHost = (context: ProviderContext, { planned }: ApplyRequest): boolean =>
  context.writes.changeCount(getRoute(getSession(context, getSshBlock(planned)))) > 0;

const changedResultError = errorDiagnostic(
  "read-outdated",
  "Result changed during the apply",
  "The later steps were planned with the result of this read, but the result has changed since then. Apply again to use the new result. If an earlier step changes it regularly, set known_in_plan = false on the read.",
);

const outdatedWarning = warningDiagnostic(
  "read-outdated",
  "Result changed during the apply",
  "Earlier steps have changed the result of this step. The later steps use the result that the plan read, because a for_each or known_in_plan requires it. Apply again to use the new result.",
);

/** @module Creates, updates or deletes one resource instance of any type. */

import { isLiveRead } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { applyHandler } from "../handlers/apply-handler.ts";
import { applyWithFinalRuns } from "../handlers/postponed-final-runs.ts";
import { recordDeletedStep } from "../handlers/unchanged-triggers.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { applyLiveRead } from "../read/apply-live-read.ts";
import { resumeRemovals } from "../revocation/deferred-removals.ts";
import { decodePlanned, extractRemovedPrivateData } from "../stored/planned-private-data.ts";
import { applyHeldStep } from "./apply-held-step.ts";
import { stoppedDiagnostic } from "./apply-lock.ts";
import { failureResponse } from "./apply-response.ts";
import { applySkipped } from "./apply-skipped-resource.ts";
import { applyStep } from "./apply-step.ts";
import { removeStep } from "./remove-step.ts";

/** Applies the planned change of one instance. Failures are returned as diagnostics in the response. */
export async function applyResource(context: ProviderContext, request: ApplyRequest): Promise<ApplyResponse> {
  if (context.stopping.aborted) return failureResponse(request, stoppedDiagnostic);
  return applyWithFinalRuns(context, request, applyInstance);
}

async function applyInstance(context: ProviderContext, request: ApplyRequest): Promise<ApplyResponse> {
  const kind = context.kinds.get(request.type)!;
  if (kind.role === "action") return applyHandler(context, kind, request);
  if (isNull(request.planned)) {
    const plannedPrivate = extractRemovedPrivateData(request.plannedPrivate);
    const remove = () => removeStep(context, kind, { ...request, plannedPrivate });
    return recordDeletedStep(context, kind, request, remove);
  }
  const skipped = wasSkipped(getFields(request.planned));
  if (skipped) return applySkipped(context, kind, request);
  if (decodePlanned(request.plannedPrivate).isHeld) return applyHeldStep(kind, request);
  if (isLiveRead(kind)) return applyLiveRead(context, kind, request);
  return resumeRemovals(context, kind, request, await applyStep(context, kind, request));
}

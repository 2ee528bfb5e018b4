/** @module Applies a read, such as `stat`, by reading its host at the position of the step (rule L2). */

import { hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { LiveReadKind } from "../../resources/framework/kind.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { boolValue, isUnknown, objectValue, unknownValue } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { applyStep } from "../apply/apply-step.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

/** Reads the results. Those that the plan has already shown are kept, with a warning if they are out of date. */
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
  const isOutdated = differs && isUnknown(planned.get("outdated")!);
  for (const name of shown) state.set(name, planned.get(name)!);
  state.set("outdated", boolValue(isOutdated));
  const diagnostics = [...response.diagnostics, ...(isOutdated ? [outdatedWarning] : [])];
  return { ...response, state: objectValue(state), diagnostics };
}

const outdatedWarning = warningDiagnostic(
  "read-outdated",
  "Result changed during the apply",
  "Earlier steps have changed the result of this step. The later steps use the result that the plan read, because a for_each or known_in_plan requires it. Apply again to use the new result.",
);

/** @module Handles the apply of a resource instance that is skipped because its `when` condition is false. */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { assignRevision } from "../../revision/revision.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, Unknown } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { validateSettings } from "../validate/validate.ts";
import { resolveId } from "./apply-response.ts";
import { removeStep } from "./remove-step.ts";

/**
 * Records a step as skipped in the state because its `when` condition is false. If the step was applied before, it is
 * first destroyed as if it had been removed from the configuration.
 */
export async function applySkipped(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  const { planned, prior } = request;
  const wasApplied = !isNull(prior) && !wasSkipped(getFields(prior));
  const removed = wasApplied ? await removeStep(context, kind, request) : undefined;
  if (removed !== undefined && hasErrors(removed.diagnostics)) return removed;
  const plain = plainObject(planned);
  // The settings of a skipped step need not be valid, so they may not form an ID.
  const hasNoId = plain.id instanceof Unknown && hasErrors(validateSettings(kind, request.config));
  const object = withPlain(kind.schema, planned, { ...plain, id: hasNoId ? "" : resolveId(kind, plain) });
  return {
    state: assignRevision(object, {
      onboarding: removed === undefined ? request.decision?.onboarding : undefined,
    }),
    private: new Uint8Array(),
    diagnostics: removed?.diagnostics ?? [],
  };
}

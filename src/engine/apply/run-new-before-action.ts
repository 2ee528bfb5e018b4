/** @module Runs a `before` action that has no stored instance yet (rule C16). */

import type { ApplyResponse } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { nullValue, tupleValue } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { createProgressReporter } from "../event.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import {
  type ApplyContext,
  emitApplyStart,
  failInstance,
  locateDiagnostics,
  reportAll,
  storeInstance,
} from "./apply-context.ts";

/**
 * Creates an instance of the action without triggers, and sends the deletion that runs it. That instance stays in the
 * state until its own turn in the apply, so that the next run finds the host in maintenance if this one ends earlier.
 */
export async function runNewBeforeAction(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  const emitEnd = emitApplyStart(context, instance, "delete");
  const { diagnostics } = await storeAndRun(context, instance);
  const problems = withoutSecrets(diagnostics, instance.config, instance.marks);
  if (hasErrors(problems)) {
    context.failureTracker.recordFailure(instance, `${instance.subject.address} failed`);
    emitEnd("apply_errored");
    failInstance(context, instance, problems);
    return;
  }
  reportAll(context, locateDiagnostics(instance, problems));
  emitEnd("apply_complete");
}

async function storeAndRun(
  context: ApplyContext,
  instance: PlannedInstance,
): Promise<Pick<ApplyResponse, "diagnostics">> {
  const { provider, store, events } = context;
  const { type, subject, marks } = instance;
  const none = nullValue(type.objectType);
  const config = setPath(instance.config, at("triggers"), () => tupleValue([]));
  const request = { type: type.name, instance: subject, sensitivePaths: marks.map(({ path }) => path) };
  const creation = { ...request, prior: none, config };
  const plan = await provider.planResource({ ...creation, priorPrivate: new Uint8Array(), isFinal: true });
  if (hasErrors(plan.diagnostics)) return plan;
  const created = await provider.applyResource({
    ...creation,
    planned: plan.planned,
    plannedPrivate: plan.private,
    checked: true,
  });
  if (hasErrors(created.diagnostics)) return created;
  storeInstance(context, instance, created, marks, false);
  await store.durable();
  if (store.problem !== undefined) return { diagnostics: [store.problem] };
  return provider.applyResource({
    ...request,
    prior: created.state,
    planned: none,
    config: none,
    plannedPrivate: created.private,
    onProgress: createProgressReporter(events, subject),
    checked: true,
  });
}

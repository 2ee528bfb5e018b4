/** @module Has the provider restore the files of a handler that a failure or an interrupt has stopped (rule C24). */

import { getRestoreName, listRestoringHandlers, makesLastingChanges } from "../../core/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { memoize } from "../../values/memoize.ts";
import { stepPath } from "../../values/step-name.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { type ApplyContext, locateDiagnostics, reportAll } from "./apply-context.ts";
import { mayChangeHost } from "./handler-invalidation.ts";
import { hasChangedHost } from "./shared-handlers.ts";

const indexChanges = memoize(({ deletes, others }: PlanningResult) => {
  const changes = [...deletes, ...others].filter(mayChangeHost);
  const lasting = changes.filter(({ type, planned }) => makesLastingChanges(type.name) && !isNull(planned));
  return {
    byHost: groupBy(changes, ({ subject }) => subject.host),
    lasting: [...groupBy(lasting, ({ resource }) => resource).values()],
  };
});

/** Restores the files after the task of an instance, if it is such a handler. All steps that notify it have ended by then. */
export async function restoreUnfinished(context: ApplyContext, handler: PlannedInstance): Promise<void> {
  const { decided, failureTracker, provider } = context;
  const { subject, type, existing, planned, config, plannedPrivate } = handler;
  if (subject.role !== "handler" || !failureTracker.isFailedOrSkipped(handler)) return;
  const [object, marks] = isNull(planned) ? [existing!.object, existing!.marks] : [planned, handler.marks];
  const name = getRestoreName(object);
  if (name === undefined) return;
  const { byHost, lasting } = indexChanges(decided);
  const onHost = byHost.get(subject.host) ?? [];
  const notifies = (step: PlannedInstance) =>
    [step.planned, step.existing?.object].some((one) => one && listRestoringHandlers(one)?.includes(name));
  const predecessors = handler.loaded?.allPredecessors ?? [];
  const lastingChange = lasting
    .flatMap((instances) => {
      const [{ resource, subject: step, loaded }] = instances as [PlannedInstance];
      if (step.circuit !== subject.circuit) return predecessors.includes(resource) ? instances : [];
      return loaded?.resource.origin?.runOnce ? instances : onHost.filter((one) => one.resource === resource);
    })
    .find((step) => !failureTracker.isFailedOrSkipped(step) && hasChangedHost(context, step));
  const diagnostics = await provider.restoreFiles?.(
    {
      type: type.name,
      instance: subject,
      prior: existing?.object ?? nullValue(type.objectType),
      ...{ planned, config, plannedPrivate },
      ...(existing?.login && { login: existing.login }),
      sensitivePaths: marks.map(({ path }) => path),
    },
    {
      isIncomplete: onHost.some((step) => notifies(step) && failureTracker.blocksHost(step)),
      lastingChange: lastingChange && stepPath(lastingChange.subject),
    },
  );
  reportAll(context, locateDiagnostics(handler, withoutSecrets(diagnostics ?? [], object, marks)));
}

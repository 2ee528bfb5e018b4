/** @module Has the provider restore the files of a handler that a failure or an interrupt has stopped (rule C24). */

import { getRestoreName, listRestoringHandlers, makesLastingChanges } from "../../core/index.ts";
import { memoize } from "../../values/memoize.ts";
import { stepPath } from "../../values/step-name.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { type ApplyContext, locateDiagnostics, reportAll } from "./apply-context.ts";
import { mayChangeHost } from "./handler-invalidation.ts";
import { hasChangedHost } from "./has-changed-host.ts";

const indexChanges = memoize(({ deletes, others }: PlanningResult) => ({
  byHost: Map.groupBy([...deletes, ...others].filter(mayChangeHost), ({ subject }) => subject.host),
  byResource: Map.groupBy(others.filter(mayChangeHost), ({ resource }) => resource),
}));

/** Restores the files after the task of an instance, if it is such a handler. All steps that notify it have ended by then. */
export async function requestRestore(context: ApplyContext, handler: PlannedInstance): Promise<void> {
  const { decided, failureTracker, provider } = context;
  const { subject, type, existing, planned, config, plannedPrivate } = handler;
  if (subject.role !== "handler" || !failureTracker.isFailedOrSkipped(handler)) return;
  const [object, marks] = isNull(planned) ? [existing!.object, existing!.marks] : [planned, handler.marks];
  const name = getRestoreName(object);
  if (name === undefined) return;
  const onHost = indexChanges(decided).byHost.get(subject.host) ?? [];
  const notifies = (step: PlannedInstance) =>
    [step.planned, step.existing?.object].some((one) => one && listRestoringHandlers(one)?.includes(name));
  const diagnostics = await provider.restoreFiles?.(
    {
      type: type.name,
      instance: subject,
      prior: existing?.object ?? nullValue(type.objectType),
      ...{ planned, config, plannedPrivate },
      ...(existing?.login && { login: existing.login }),
      sensitivePaths: marks.map(({ path }) => path),
      findSharedChange: () => findLastingChange(context, handler),
    },
    {
      isIncomplete: onHost.some((step) => notifies(step) && failureTracker.blocksHost(step)),
      findLastingChange: () => findLastingChange(context, handler, onHost),
    },
  );
  reportAll(context, locateDiagnostics(handler, withoutSecrets(diagnostics ?? [], object, marks)));
}

/**
 * Finds a change in the handler's circuit on its host, in a `run_once` step, or in a circuit that the handler depends on.
 *
 * @param onHost the changes on the handler's host. Without them, only `run_once` steps count.
 */
export function findLastingChange(
  context: ApplyContext,
  { subject, loaded }: PlannedInstance,
  onHost?: readonly PlannedInstance[],
): string | undefined {
  const { decided, failureTracker, shard } = context;
  const hasChanged = (step: PlannedInstance) =>
    !isNull(step.planned) && !failureTracker.isFailedOrSkipped(step) && hasChangedHost(context, step);
  for (const [address, { resource, type }] of context.loaded.resources) {
    const { circuit, runOnce } = resource.origin ?? {};
    const isEarlier = loaded?.allPredecessors.includes(address) ?? false;
    if (!makesLastingChanges(type.name) || !(isEarlier || circuit === subject.circuit)) continue;
    if (onHost === undefined && !runOnce) continue;
    const own = onHost?.filter((step) => step.resource === address) ?? [];
    const isShared = runOnce || (circuit !== subject.circuit && own.length === 0);
    const step = (isShared ? (indexChanges(decided).byResource.get(address) ?? []) : own).find(hasChanged);
    if (step !== undefined) return stepPath(step.subject);
    // Only the plans of other shards are known.
    if (isShared && isEarlier && shard?.hasPlannedChanges(address)) return address;
  }
  return undefined;
}

/** @module Has the provider restore the files of a handler that a failure or an interrupt has stopped (rule C24). */

import { getRestoreName, listRestoringHandlers, mayRunMigration } from "../../core/index.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { type ApplyContext, locateDiagnostics, reportAll } from "./apply-context.ts";
import { mayChangeHost } from "./handler-invalidation.ts";

const indexChanges = memoize(({ deletes, others }: PlanningResult) =>
  Map.groupBy([...deletes, ...others].filter(mayChangeHost), ({ subject }) => subject.host),
);

/** Restores the files after the task of an instance, if it is such a handler. All steps that notify it have ended by then. */
export async function requestRestore(context: ApplyContext, handler: PlannedInstance): Promise<void> {
  const { decided, failureTracker, provider } = context;
  const { subject, type, existing, planned, config, plannedPrivate } = handler;
  if (subject.role !== "handler" || !failureTracker.isFailedOrSkipped(handler)) return;
  const [object, marks] = isNull(planned) ? [existing!.object, existing!.marks] : [planned, handler.marks];
  const name = getRestoreName(object);
  if (name === undefined) return;
  const onHost = indexChanges(decided).get(subject.host) ?? [];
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
      findSharedChange: () => findShardMigration(context, handler),
    },
    {
      isIncomplete: onHost.some((step) => notifies(step) && failureTracker.blocksHost(step)),
    },
  );
  reportAll(context, locateDiagnostics(handler, withoutSecrets(diagnostics ?? [], object, marks)));
}

/** Finds an earlier `run_once` migration of a sharded run. Its shard cannot record it on the hosts of the others. */
export function findShardMigration(
  { loaded, shard }: ApplyContext,
  handler: PlannedInstance,
): string | undefined {
  if (shard === undefined) return undefined;
  return handler.loaded?.allPredecessors.find((address) => {
    const earlier = loaded.resources.get(address);
    if (!earlier?.resource.origin?.runOnce) return false;
    return mayRunMigration(earlier.type.name) && shard.hasPlannedChanges(address);
  });
}

/**
 * @module Limits the restore of a handler that does not set `restore_on_failure` (rule C24). It keeps the new files after a
 * lasting change, because old code may not suit a migrated schema. While it has nothing to restore, it costs no request.
 */
import { getRoute } from "../../host/login/index.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import { isNetworkObject } from "../guards/kind-safeguards.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { ProviderContext } from "../provider-context.ts";
import { listStores, savesFiles } from "./restorable-step.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { hasSavedFiles, listGroup } from "./restoring-handlers.ts";

/** Checks whether all handlers of a group are known not to set `restore_on_failure`. */
export const restoresByDefault = (group: readonly RestoringHandler[]): boolean =>
  group.every(({ declared }) => {
    if (declared === undefined) return false;
    const object = isNull(declared.planned) ? declared.prior : declared.planned;
    return getFields(object)!.get("restore_on_failure")?.data !== true;
  });

/** Returns a change of this run that the old files of a handler may not suit. */
export const findLastingChange = (context: ProviderContext, handler: RestoringHandler): string | undefined =>
  context.restores.lastingChanges.get(getRoute(handler.session)) ?? handler.findSharedChange?.();

/** Checks whether a handler restores by default, and no step has saved a file for its service. */
export function hasNothingToRestore(context: ProviderContext, handler: RestoringHandler): boolean {
  const group = listGroup(context, handler);
  return (
    restoresByDefault(group) &&
    context.machines.isIdentified(handler.session) &&
    !group.some((one) => hasSavedFiles(context, one))
  );
}

/** Checks whether a step saves its files in this run. That is needless once a lasting change has ruled out their restore. */
export function mustSaveFiles({ context, session, kind }: StepScope, object: Value): boolean {
  if (!savesFiles(kind, object)) return false;
  const followsLastingChange = context.restores.lastingChanges.has(getRoute(session));
  if (!followsLastingChange) return true;
  const mayRestore = (store: string) =>
    !hasNothingToRestore(context, context.restores.getHandler(session, store));
  return listStores(object).some(mayRestore) || isNetworkObject(object);
}

/** @module Determines whether the old files of a handler are known to work (rule C24). */
import { getRoute } from "../../host/login/index.ts";
import { toConfigRequest } from "../../resources/framework/hook-requests.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { ProviderContext } from "../provider-context.ts";
import { listChangedServices } from "./network-files.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { findAction, listGroup, listInitialMarkers } from "./restoring-handlers.ts";

/**
 * Checks whether this run has found a handler's service stopped, and the handler has never succeeded. The old files are then
 * not known to work. They may be the stock configuration of a package, which must not be loaded now or at the next boot.
 */
export async function isFirstStart(context: ProviderContext, handler: RestoringHandler): Promise<boolean> {
  // The login has worked with the old files of the network, whichever service was running.
  if (listChangedServices(context, handler).length > 0) return false;
  const group = listGroup(context, handler);
  if (group.some((one) => hasRunBefore(context, one) || wasRestored(context, one))) return false;
  const { started, deferred } = context.restarts.hosts.get(getRoute(handler.session)) ?? {};
  const action = findAction(handler);
  // An external engine does not show a new handler before its turn, so any service may be that of the handler.
  if (action === undefined) return Boolean(started?.size);
  const key = action.service?.serviceKey ?? "";
  if (started?.has(key) || deferred?.has(key)) return true;
  const running = action.kind.finalRun?.(toConfigRequest(action.kind, action.settings))?.check;
  if (!running) return false;
  // The action, or the files of an earlier run, may have stopped the service.
  const mayHaveStopped =
    handler.progress.outcome !== undefined || !group.some(({ progress }) => progress.saving === "first");
  if (mayHaveStopped) return false;
  const found = await context.facts.read(handler.session, running.kind, running.object, "verify");
  return running.evaluate(found).length > 0;
}

/** An external engine drops a pending handler from the state, so an earlier restore is then the only evidence. */
function hasRunBefore(context: ProviderContext, handler: RestoringHandler): boolean {
  if (handler.lastRun !== undefined) return !isSkipped(handler.lastRun);
  return context.engine !== "embedded" && wasRestored(context, handler);
}

/** The restore of new steps for an unknown handler says nothing about its service. */
const wasRestored = (context: ProviderContext, handler: RestoringHandler): boolean =>
  listInitialMarkers(context, handler).some(
    ({ state, from }) => state === "service" || (state === "restored" && from !== "none"),
  );

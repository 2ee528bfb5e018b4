/** @module Determines the `runs` field of a handler's progress events, for every engine. */

import { unmarkIdle } from "../revision/forecast.ts";
import { decideHandlerRun, runsInDeletion } from "../revision/handlers/decide-handler-run.ts";
import type { ActionChange } from "../revision/handlers/maintenance-change.ts";

/**
 * Returns whether an event runs a handler. By default, a creation does and the other events do not, so the result is
 * undefined unless that default is wrong or the handler has an obstacle.
 *
 * @param wasAdopted whether a handler that `-adopt` planned to record has been recorded
 */
export function getHandlerRunsField(
  change: ActionChange,
  event: "create" | "update" | "delete",
  wasAdopted: boolean,
): boolean | undefined {
  if (event === "delete") return runsInDeletion(decideHandlerRun(change)) || undefined;
  // An idle handler runs after all if a step changes the host. If it does not, its event is an update.
  const { onboarding, ...decision } = unmarkIdle(change.decision);
  const { outcome, moment, obstacle } = decideHandlerRun({ ...change, decision });
  if (outcome === "skipped" && obstacle?.isCertain) return false;
  if (event === "update") return moment === "update" || undefined;
  if (onboarding?.outcome === "recorded") return moment === "create" && !wasAdopted;
  return moment === "create" ? undefined : false;
}

/**
 * @module The action for an instance, from the provider's answer and from what only the engine knows.
 */
import type { PlanResponse } from "../../core/index.ts";
import type { Decision, Reason } from "../../revision/decision.ts";
import { valuesEqual } from "../../values/equal.ts";
import { at } from "../../values/path.ts";
import type { Refreshed } from "./stored/refresh.ts";

/** The reason that says most, as in OpenTofu's core: a trigger, then a failure, then a request. */
export function forcedReplacement({ stored }: Refreshed, replacing: Reason | undefined): Reason | undefined {
  const isTriggered = replacing !== undefined && replacing.kind !== "requested";
  return stored.tainted && !isTriggered ? { kind: "last_apply_failed" } : replacing;
}

/** The action that follows from the provider's answer, with reasons that the provider cannot know. */
export function verdict(
  { planned, requiresReplace, decision: { reasons } }: PlanResponse,
  existing: Refreshed | undefined,
  refreshed: Refreshed | undefined,
  forced: Reason | undefined,
): Pick<Decision, "action" | "reasons"> {
  if (existing === undefined) {
    return { action: "create", reasons: refreshed === undefined ? reasons : [absence(refreshed)] };
  }
  if (forced !== undefined) return { action: "replace", reasons: [forced] };
  if (requiresReplace.length > 0) return { action: "replace", reasons };
  if (valuesEqual(planned, existing.object)) return { action: "none", reasons: [] };
  return { action: "update", reasons };
}

/** Why a stored object was not found. */
const absence = ({ movedFrom, rebuilt }: Refreshed): Reason =>
  movedFrom === undefined ? goneFrom(rebuilt) : { kind: "config", paths: [at("ssh", "address")] };

export const goneFrom = (rebuilt: true | undefined): Reason =>
  rebuilt ? { kind: "gone", rebuilt } : { kind: "gone" };

/** @module Selects the changes that a reviewer must not miss. */

import {
  describeDataLoss,
  grantsAccess,
  hasCheckScript,
  isReboot,
  leavesHostUnchanged,
} from "../../../core/index.ts";
import type { PlannedChange } from "../../../engine/index.ts";
import { type ChangeEffect, changesHost, classifyEffect, leavesAccess } from "../../../engine/json/index.ts";
import { toDisplayed } from "../../../resources/framework/hook-requests.ts";
import { kinds } from "../../../resources/index.ts";
import { revokesInPlace } from "../../../revision/decide-removal.ts";
import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import { getRevocation } from "../../../revision/plan-decision.ts";
import { getFields } from "../../../values/nested-values.ts";
import { isNull } from "../../../values/value.ts";
import { listKindDetails } from "./row-diff-lines.ts";
import { toRedactedObject } from "./step-title.ts";

/** The reason to review a change. A `command` is included because the plan cannot predict its effect. */
export type Risk = "deletion" | "reboot" | "restart" | "command" | "access" | "remaining_access";

/** Checks whether a side effect destroys something. See `SideEffects.text` for the verbs. */
export const isDestructive = (sideEffect: string): boolean => /^(?:deletes|removes) /.test(sideEffect);

/** The effects that run a step's own scripts, apart from those that count as deletions. */
const scriptedEffects: ReadonlySet<ChangeEffect> = new Set([
  "checked",
  "adopted",
  "new",
  "taken_over",
  "updated",
  "runs",
]);

/** Returns the main risk of a change, or undefined for a routine change, such as an edited file or a reload. */
export function classifyRisk(change: PlannedChange): Risk | undefined {
  const effect = classifyEffect(change);
  if (scriptedEffects.has(effect) && hasCheckScript(change.type, change.after)) return "command";
  if (!changesHost(change)) return leavesAccess(change) ? "remaining_access" : undefined;
  if (effect === "runs") return classifyRun(change);
  if (effect === "removed" && revokesInPlace(getRevocation(change.decision))) return "access";
  if (effect === "removed" || describeDataLoss(change) !== undefined) return "deletion";
  if (grantsAccess(change.type, change.after)) return "access";
  const { keeps, removesNothing, besides = [], existing = change.before } = change.decision;
  const deletes =
    (effect === "replaced" && keeps === undefined && !removesNothing) ||
    besides.some(isDestructive) ||
    listKindDetails(change, existing).some(([sign]) => sign === "-");
  if (deletes) return "deletion";
  const [wasRunning, isRunning] = [existing, change.after].map(
    (object) => getFields(object)?.get("running")?.data,
  );
  const stops = wasRunning !== false && isRunning === false && effect !== "new";
  return stops || besides.some((text) => /^(?:recreates|restarts) /.test(text)) ? "restart" : undefined;
}

function classifyRun(change: PlannedChange): Risk | undefined {
  const { type, before, after } = change;
  if (isReboot(type)) return "reboot";
  if (leavesHostUnchanged(type) || getActionPhase(change) !== undefined) return undefined;
  const kind = kinds.get(type);
  if (kind?.role !== "action" || kind.restarts === undefined) return "command";
  // A deleted handler has its final run with the stored settings.
  const handler = isNull(after) ? before : after;
  return kind.restarts({ settings: toDisplayed(kind, toRedactedObject(handler)) }).isRestart
    ? "restart"
    : undefined;
}

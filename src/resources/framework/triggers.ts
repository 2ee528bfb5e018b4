/**
 * @module Implements the `triggers` setting, whose values make a step or handler run again when they change (rules C7,
 * C9, C13).
 */

import {
  announcesChange,
  areTriggersEquivalent,
  hasDisabledStep,
  runsInPlace,
} from "../../revision/handlers/compare-triggers.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { isPlainObject } from "../../values/plain-data.ts";
import { bool, dynamic, stringMap } from "../../values/schema/schema.ts";
import type { ModifyRequest } from "./plan-hooks.ts";

/**
 * The schema of a handler's `triggers` setting. The compiler generates its value from the `notify` lists of the steps.
 */
export const actionTriggers = dynamic({
  optional: true,
  description:
    "A list of values that cause the action to run again when they change. It contains the `revision` attribute of each step that notifies this action on the same host. For a step with several instances, the entry is a map with the `revision` of each instance.",
});

/** The schema of the setting that distinguishes a handler's own `when` from the absence of notifying steps. */
export const suppressedSetting = bool({
  optional: true,
  internal: { from: "place", describeEdit: () => 'its "when" condition' },
  hostEffect: false,
  description:
    "Whether the handler's own `when` condition is false. The action then does not even run for the removal of its last notifying step.",
});

/** The declaration of the `triggers` setting for steps that run a command or similar operation. */
export const stepTriggers = stringMap({
  optional: true,
  anyCharacter: true,
  description:
    "A map of arbitrary values, such as `{ config = step.config.revision }`. The step runs again whenever one of the values changes. A step's `revision` also changes when it corrects drift.",
});

/**
 * The `plan.modify` hook for handlers. A handler runs when its resource is created, so changed triggers force
 * replacement (rule C9). The exception is the removal of its last notifying step. The replacement would then be
 * skipped, so an in-place update runs the handler.
 */
export function runAgainOnTriggers<S extends { readonly triggers: typeof actionTriggers }>(
  request: ModifyRequest<S>,
): void {
  // The cast gives access to `when`, `skipped` and `revision`, which are added to every resource type and are not part
  // of `S`.
  const diff = request.diff as unknown as ResourceDiff;
  if (diff.creating || !diff.hasChange("triggers")) return;
  const [before, after] = [diff.prior("triggers"), diff.get("triggers")];
  if (areTriggersEquivalent(before, after)) return;
  const maintenance = diff.config("maintenance");
  const phase = isPlainObject(maintenance) ? maintenance.phase : undefined;
  // A drain comes too late for a change that an apply without the action has already made.
  if (phase === "before" && !announcesChange(before, after)) return;
  // A skipped `after` action is replaced too, because its new revision triggers the next action. A skipped `before`
  // action is not, because deleting the stored instance would run it.
  const when = diff.config("when");
  const isInPlace =
    when === false ? phase !== "after" : phase === undefined && hasDisabledStep(before, after);
  if (!isInPlace) diff.forceReplace("triggers");
  else if (
    phase === undefined &&
    runsInPlace(
      { triggers: before, skipped: diff.prior("skipped") },
      {
        triggers: after,
        when,
        suppressed: diff.get("suppressed"),
        disable_in_place: diff.config("disable_in_place"),
      },
    )
  ) {
    diff.setNewComputed("revision");
  }
}

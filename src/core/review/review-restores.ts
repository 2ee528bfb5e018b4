/** @module Derives the consequences of `restore_on_failure` that depend on both a handler and its steps (rule C24). */

import { kinds } from "../../resources/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import type { RunObstacle } from "../../revision/handlers/run-evidence.ts";
import { isRequested, unrestorableNote } from "../../revision/plan-decision.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { appliesObject } from "../forecast/instance-transition.ts";
import { isCheck, leavesHostUnchanged } from "../guards/kind-safeguards.ts";
import { removesObject } from "../objects/object-removal.ts";
import { getRestoreName, listRestoringHandlers, savesFiles, savesRemoval } from "../restore/index.ts";
import type { Change } from "./change.ts";

const obstacle: RunObstacle = {
  cause: "restored",
  reason: "the service already runs with the restored files",
  isCertain: false,
};

const markUnrestorable = <C extends Change>(step: C) =>
  [step, { besides: [...new Set(step.decision.besides).add(unrestorableNote)] }] as const;

const changesWithoutSaving = ({ type, decision, after }: Change): boolean =>
  !isUpToDate(decision) && !leavesHostUnchanged(type) && !savesFiles(kinds.get(type)!, after);

/** Yields additions to decisions: a note for a change that cannot be restored, and a handler's obstacle after a revert. */
export function* reviewRestores<C extends Change>(changes: readonly C[], canSkip: boolean) {
  const applied = changes.filter(appliesObject);
  const allSteps = applied.filter(({ type }) => kinds.get(type)?.role === "step" && !isCheck(type));
  const byHost = Map.groupBy(allSteps, ({ subject }) => subject.host);
  const removals = Map.groupBy(
    changes.filter((one) => removesObject(one) !== "no" && one.decision.keeps === undefined),
    ({ subject }) => subject.host,
  );
  for (const handler of applied) {
    const { subject, references, decision, after } = handler;
    const name = getRestoreName(after);
    if (name === undefined) continue;
    const onHost = byHost.get(subject.host) ?? [];
    const steps = onHost.filter(({ resource }) => references?.includes(resource));
    const notifies = (object: Value) => listRestoringHandlers(object)?.includes(name);
    // Only a user who has requested the restore needs to know its limits.
    if (getFields(after)!.get("restore_on_failure")!.data === true) {
      for (const step of new Set([...steps, ...onHost.filter((one) => notifies(one.after))]))
        if (changesWithoutSaving(step)) yield markUnrestorable(step);
      for (const step of removals.get(subject.host) ?? [])
        if (notifies(step.before) && !savesRemoval(kinds.get(step.type)!, step.before))
          yield markUnrestorable(step);
    }
    const isReverted =
      steps.length > 0 && steps.every((one) => one.decision.isRestored && isUpToDate(one.decision));
    if (canSkip && isReverted && !isRequested(decision))
      yield [handler, { runEvidence: { ...decision.runEvidence, obstacle } }] as const;
  }
}

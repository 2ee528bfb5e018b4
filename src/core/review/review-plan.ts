/** @module Runs the checks that need more than one instance of a plan. Every engine calls them only through this module. */

import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { markIdle } from "../../revision/forecast.ts";
import { withRunEvidence } from "../../revision/handlers/run-evidence.ts";
import { once } from "../../values/memoize.ts";
import { displayName } from "../../values/step-name.ts";
import { findStepBelow, unmountRefusedError } from "../covers/unmount-in-place.ts";
import { confirmForecasts } from "../forecast/confirm-forecasts.ts";
import { diffEditsInSequence } from "../forecast/edit-sequence.ts";
import { findRunEvidence } from "../handlers/find-run-evidence.ts";
import { reportMissedCommands } from "../handlers/missed-commands.ts";
import { reviewFinalRuns } from "../handlers/plan-final-runs.ts";
import { removesObject } from "../objects/object-removal.ts";
import { describeWeakening, RemainingObjects } from "../objects/weakened-security.ts";
import { type Change, isCompared } from "./change.ts";
import { findConflicts } from "./find-conflicts.ts";
import { findUnmetNeeds } from "./find-unmet-needs.ts";
import { PartialView } from "./partial-view.ts";
import { retainShared } from "./retain-shared.ts";
import { reviewMigrations } from "./review-migrations.ts";
import { reviewRestores } from "./review-restores.ts";
import type { Verdict } from "./verdict.ts";

/**
 * How much of the plan the caller sees and controls.
 *
 * - `complete`: the changes are the whole plan, and the apply follows the verdicts.
 * - `external`: the same, but OpenTofu or Terraform decides on the order of the apply.
 * - `final`: the changes are a saved plan. Its removals are already decided, so the verdicts only describe it.
 * - A {@link PartialView}: the changes are added to those of earlier calls. There are no verdicts.
 */
export type PlanView = "complete" | "external" | "final" | PartialView;

export interface PlanReview {
  /** The errors for instances that cannot both be up to date. If there are any, no other check runs. */
  readonly conflicts: readonly Diagnostic[];
  /** The problems that the caller can only report, such as a handler that misses a removal. */
  readonly hazards: readonly Diagnostic[];
  /** The verdicts for the changes that the rest of the plan affects. */
  readonly verdicts: ReadonlyMap<Change, Verdict>;
}

/**
 * Checks the changes of a plan against each other. It contacts no host.
 *
 * @param changes the deletions, followed by all other instances in dependency order
 */
export function reviewPlan(changes: readonly Change[], view: PlanView): PlanReview {
  const compared = changes.filter(isCompared);
  if (view instanceof PartialView) {
    const conflicts = compared.flatMap((change) => view.addConflicts(change));
    const hazards = hasErrors(conflicts)
      ? []
      : changes.flatMap((change) => [...view.removals.add(change), ...view.addMissedHandlers(change)]);
    return { conflicts, hazards, verdicts: new Map() };
  }
  const conflicts = view === "final" ? [] : findConflicts(compared);
  if (hasErrors(conflicts)) return { conflicts, hazards: [], verdicts: new Map() };
  const verdicts = addForecasts(changes, view);
  if (view !== "complete") reviewFinalRuns(changes, verdicts);
  return { conflicts, hazards: reportMissedCommands(changes, verdicts), verdicts };
}

/** Adds what follows from the order of the apply: idle changes, certain failures and the diffs of shared files. */
function addForecasts(changes: readonly Change[], view: PlanView): Map<Change, Verdict> {
  const verdicts = view === "final" ? new Map<Change, Verdict>() : retainShared(changes);
  const sequence = changes
    .filter(({ decision, outside }) => !outside && decision.action !== "none")
    .map((change) => ({ ...change, ...verdicts.get(change), change }));
  const revise = (change: Change, compute: (earlier: Verdict) => Partial<Verdict>) => {
    const earlier = verdicts.get(change) ?? { decision: change.decision };
    verdicts.set(change, { ...earlier, ...compute(earlier) });
  };
  const { idle, failing, blocked } = confirmForecasts(sequence);
  for (const { change } of blocked)
    revise(change, ({ decision }) => ({
      decision: { ...decision, removesNothing: true, keeps: "not_empty" },
    }));
  for (const { change } of idle) revise(change, ({ decision }) => ({ decision: markIdle(decision) }));
  for (const [change, error] of findUnmetNeeds(sequence, changes))
    revise(change, () => ({ errors: [error] }));
  for (const [{ change }, errors] of failing) revise(change, () => ({ errors }));
  for (const step of sequence) {
    const below = findStepBelow(step, sequence);
    if (below === undefined) continue;
    const stepBelow = displayName(below.subject);
    revise(step.change, ({ decision }) =>
      removesObject(step) === "yes"
        ? { errors: [unmountRefusedError(stepBelow)] }
        : { decision: { ...decision, stepBelow } },
    );
  }
  for (const [{ change }, added] of reviewRestores(sequence, view === "complete"))
    revise(change, ({ decision }) => ({ decision: { ...decision, ...added } }));
  for (const [{ change }, note] of reviewMigrations(sequence))
    revise(change, ({ decision }) => ({
      decision: { ...decision, besides: [...(decision.besides ?? []), note] },
    }));
  const getRemaining = once(() => new RemainingObjects(changes));
  for (const step of sequence.filter((one) => describeWeakening(one).length > 0))
    revise(step.change, ({ decision }) => ({
      decision: { ...decision, weakens: describeWeakening(step, getRemaining()) },
    }));
  // The plan checks of a handler do not apply if it is skipped.
  for (const [{ change }, evidence] of findRunEvidence(sequence, changes))
    revise(change, ({ decision }) => ({ decision: withRunEvidence(decision, evidence), errors: undefined }));
  for (const [{ change }, fileDiffs] of diffEditsInSequence(sequence))
    revise(change, ({ decision }) => ({ decision: { ...decision, fileDiffs } }));
  return verdicts;
}

/** @module Describes the effect of `-adopt` in a plan, and suggests the option for a plan that lacks it. */

import { getOnboardingRole } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import { type ChangeEffect, classifyEffect } from "../../engine/json/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import type { OnboardingObstacle } from "../../revision/onboarding-decision.ts";
import { isNull } from "../../values/value.ts";
import { describeCreationDoubt } from "./creation-doubt.ts";

type NameLookup = (address: string) => string;

/**
 * Returns the phrase for a handler or command that `-adopt` records, or undefined for any other change.
 *
 * @param be `will be` or `was`
 */
export function describeRecording(change: PlannedChange, be: string, name: NameLookup): string | undefined {
  const { onboarding } = change.decision;
  const recorded = `${be} recorded without running`;
  if (onboarding?.outcome === "guarded") return `${recorded} because its condition skips it`;
  if (onboarding?.outcome !== "recorded") return undefined;
  const names = be === "was" ? [] : [...new Set(onboarding.unless?.map(name))];
  if (names.length === 0) return recorded;
  return `${recorded}, unless ${formatNameList(names)} ${names.length === 1 ? "turns" : "turn"} out to change the host`;
}

/** Returns the clause that explains why `-adopt` does not record a handler or command, or an empty string. */
export function describeOnboardingObstacle(
  { decision: { onboarding } }: PlannedChange,
  name: NameLookup,
): string {
  if (onboarding?.outcome === "output_only")
    return "; it runs only because the configuration uses its output";
  if (onboarding?.outcome !== "runs") return "";
  const { kind, address } = onboarding.obstacle;
  return `; not adopted because ${obstacleTexts[kind](address === undefined ? "it" : name(address))}`;
}

const obstacleTexts: Readonly<Record<OnboardingObstacle["kind"], (step: string) => string>> = {
  changes: (step) => `${step} changes the host`,
  uncertain: (step) => `${step} may change the host`,
  elsewhere: (step) => `${step} may change its host`,
  applied: (step) => `an earlier apply of ${step} may have left it pending`,
  output_used: () => "the configuration uses its output",
  guard: () => "its condition does not show that it is done",
  no_evidence: () => "no step shows that the host is already configured",
  requested: () => "-replace names it",
};

/** Returns the advice for a first plan that finds most objects up to date but runs handlers or commands, or an empty string. */
export function suggestOnboarding({ changes, procedure }: Plan): string {
  const isFirst = ({ decision, before }: PlannedChange) =>
    decision.action === "create" && decision.onboarding === undefined && isNull(before);
  if (procedure !== undefined || !changes.every(isFirst)) return "";
  const having = (...effects: readonly ChangeEffect[]) =>
    changes.filter((change) => effects.includes(classifyEffect(change)) && !isReadOnly(change));
  const open = having("new", "taken_over", "updated", "removed").filter(
    ({ decision }) => !isUpToDate(decision),
  );
  const [adopted, running] = [having("adopted"), having("runs")];
  if (adopted.length === 0 || running.length === 0) return "";
  if (!open.every(isUncertain))
    return adopted.length > open.length
      ? "Most objects are already up to date, but a first apply runs the handlers and commands. If the hosts are already configured, for example because the state was lost, add -adopt."
      : "";
  if (open.length === 0 && running.some(({ role }) => role === "handler"))
    return "All objects are already up to date, but a first apply runs the handlers. To record them without running them, add -adopt.";
  return "No object is known to differ. To check which commands are already done and record them without running them, add -adopt.";
}

/** Checks whether the plan could not compare a new step with its host, because a setting or its `when` is unknown. */
const isUncertain = (change: PlannedChange): boolean =>
  change.decision.found === undefined
    ? describeCreationDoubt(change) !== ""
    : change.decision.existing === undefined;

const isReadOnly = ({ type, after }: PlannedChange): boolean => getOnboardingRole(type, after) === "read";

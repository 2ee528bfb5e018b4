/** @module Applies the rules for configured hosts to the plan of OpenTofu or Terraform (rule C18). */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { OnboardingDecision } from "../../../revision/onboarding-decision.ts";
import { memoize } from "../../../values/memoize.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import { expandResource } from "../../evaluate/resources/instance-expansion.ts";
import { checkEarlierRuns } from "../../plan/onboarding/check-earlier-runs.ts";
import { decideOnboarding } from "../../plan/onboarding/decide-onboarding.ts";
import type { OnboardingInput } from "../../plan/onboarding/onboarding-input.ts";
import { listSharedHandlerOrigins } from "../../plan/shared-handler-origins.ts";
import type { Plan } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ExternalRunOptions } from "../run/run-engine.ts";
import type { StaticallyKnownConfiguration } from "./static-configuration.ts";

/**
 * Returns the plan with its onboarding decisions.
 *
 * @param replace the addresses of `-replace`
 */
export const withOnboarding = (
  plan: Plan,
  known: StaticallyKnownConfiguration,
  replace: readonly string[] | undefined,
): Plan => addDecisions(plan, decideOnboarding(toInputs(plan, known, replace), known.loaded));

/** Returns the error for a plan whose new commands have probably run and would run again. */
export const checkNewCommands = (
  plan: Plan,
  known: StaticallyKnownConfiguration,
  { replace, adopts }: Pick<ExternalRunOptions, "replace" | "adopts">,
): readonly Diagnostic[] => checkEarlierRuns(toInputs(plan, known, replace), known.loaded, { adopts });

function toInputs(
  plan: Plan,
  { loaded, scope }: StaticallyKnownConfiguration,
  replace: readonly string[] | undefined,
): readonly OnboardingInput[] {
  const requested = new Set(replace);
  const expand = memoize(
    ({ resource, module }: LoadedResource) =>
      expandResource(
        resource,
        scope(() => {}, module),
      ).expansion,
  );
  return plan.changes.map((change) => {
    const resource = getResourceAddress(change);
    const handler = change.isShared && loaded.resources.get(resource);
    const targets = handler && expand(handler);
    const each = targets?.kind === "each" ? targets.entries.get(String(change.key)) : undefined;
    const isRequested = requested.has(change.address);
    return { ...change, resource, isRequested, origins: listSharedHandlerOrigins(each) };
  });
}

/** Adds the decisions of the approved plan to the plan of one host batch. */
export const withApprovedOnboarding = (batch: Plan, { changes }: Plan): Plan =>
  addDecisions(
    batch,
    new Map(
      changes.flatMap(({ address, decision: { onboarding } }) => (onboarding ? [[address, onboarding]] : [])),
    ),
  );

const addDecisions = (plan: Plan, decisions: ReadonlyMap<string, OnboardingDecision>): Plan => ({
  ...plan,
  changes: plan.changes.map((change) => {
    const onboarding = decisions.get(change.address);
    return onboarding === undefined ? change : { ...change, decision: { ...change.decision, onboarding } };
  }),
});

/** @module Applies the rules of `-adopt` to the plan of OpenTofu or Terraform (rule C18). */
import type { OnboardingDecision } from "../../../revision/onboarding-decision.ts";
import { memoize } from "../../../values/memoize.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import { expandResource } from "../../evaluate/resources/instance-expansion.ts";
import { decideOnboarding } from "../../plan/onboarding/decide-onboarding.ts";
import { listSharedHandlerOrigins } from "../../plan/shared-handler-origins.ts";
import type { Plan } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { StaticallyKnownConfiguration } from "./static-configuration.ts";

/** Returns the plan with its onboarding decisions. */
export function withOnboarding(plan: Plan, { loaded, scope }: StaticallyKnownConfiguration): Plan {
  const expand = memoize(
    ({ resource, module }: LoadedResource) =>
      expandResource(
        resource,
        scope(() => {}, module),
      ).expansion,
  );
  const inputs = plan.changes.map((change) => {
    const resource = getResourceAddress(change);
    const handler = change.isShared && loaded.resources.get(resource);
    const targets = handler && expand(handler);
    const each = targets?.kind === "each" ? targets.entries.get(String(change.key)) : undefined;
    return { ...change, resource, origins: listSharedHandlerOrigins(each) };
  });
  return addDecisions(plan, decideOnboarding(inputs, loaded));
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

/** @module Applies the rules of `-adopt` to the plan of OpenTofu or Terraform (rule C18). */
import type { AdoptionDecision } from "../../../revision/adoption-decision.ts";
import { memoize } from "../../../values/memoize.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import { expandResource } from "../../evaluate/resources/instance-expansion.ts";
import { decideAdoptions } from "../../plan/adoption/decide-adoptions.ts";
import { listSharedHandlerOrigins } from "../../plan/shared-handler-origins.ts";
import type { Plan } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { StaticallyKnownConfiguration } from "./static-configuration.ts";

/** Returns the plan with its adoption decisions. */
export function withAdoptions(plan: Plan, { loaded, scope }: StaticallyKnownConfiguration): Plan {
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
  return addDecisions(plan, decideAdoptions(inputs, loaded));
}

/** Adds the decisions of the approved plan to the plan of one host batch. */
export const withApprovedAdoptions = (batch: Plan, { changes }: Plan): Plan =>
  addDecisions(
    batch,
    new Map(
      changes.flatMap(({ address, decision: { adoption } }) => (adoption ? [[address, adoption]] : [])),
    ),
  );

const addDecisions = (plan: Plan, decisions: ReadonlyMap<string, AdoptionDecision>): Plan => ({
  ...plan,
  changes: plan.changes.map((change) => {
    const adoption = decisions.get(change.address);
    return adoption === undefined ? change : { ...change, decision: { ...change.decision, adoption } };
  }),
});

/** @module Applies the rules of `-adopt` to the plan of OpenTofu or Terraform (rule C18). */
import type { AdoptionDecision } from "../../../revision/adoption-decision.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { decideAdoptions } from "../../plan/adoption/decide-adoptions.ts";
import type { Plan } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/** Returns the plan with its adoption decisions, and passes them to the provider. */
export function withAdoptions(plan: Plan, loaded: LoadedConfiguration, log: ProviderSideChannel): Plan {
  const inputs = plan.changes.map((change) => ({ ...change, resource: getResourceAddress(change) }));
  const decided = addDecisions(plan, decideAdoptions(inputs, loaded));
  log.adoptions.register(decided.changes);
  return decided;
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

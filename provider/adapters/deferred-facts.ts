/**
 * @module Plans host facts that could change during the apply as "known after apply" when a `conn3x_facts` resource is
 * created. OpenTofu plans each resource again during the apply, after earlier resources have changed the host. If a
 * known fact differed at that point, it would fail with "Provider produced inconsistent final plan".
 */
import { type Provider, withUnknownFacts } from "../../src/core/index.ts";
import { wasSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields } from "../../src/values/nested-values.ts";

/**
 * Wraps a provider so that host facts that a step could change are planned as "known after apply" when a `conn3x_facts`
 * instance is created. Setting `known_in_plan` turns this off.
 */
export const withDeferredFacts = (provider: Provider): Provider => ({
  ...provider,
  async planResource(request) {
    const response = await provider.planResource(request);
    if (request.type !== "conn3x_facts") return response;
    const { action } = response.decision;
    const isFirstRead = action === "create" || (action === "update" && wasSkipped(getFields(request.prior)));
    if (!isFirstRead) return response;
    const planned = getFields(response.planned)!;
    if (planned.get("known_in_plan")!.data === true || planned.get("when")?.data === false) return response;
    const schema = provider.schema.resources.get(request.type)!;
    return { ...response, planned: withUnknownFacts(schema, response.planned) };
  },
});

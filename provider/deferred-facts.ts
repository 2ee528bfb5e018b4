/**
 * @module Plans host facts that could change during the apply as "known after apply" when a `conn3x_facts` resource is
 * created. OpenTofu plans each resource again during the apply, after earlier resources have changed the host. If a
 * known fact differed at that point, it would fail with "Provider produced inconsistent final plan".
 */
import type { Provider } from "../src/core/index.ts";
import { getFields } from "../src/revision/proposed-new-state.ts";
import { wasSkipped } from "../src/revision/skipped-instances.ts";
import { objectValue, unknownValue } from "../src/values/value.ts";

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
    const planned = new Map(getFields(response.planned));
    if (planned.get("known_in_plan")!.data === true || planned.get("when")?.data === false) return response;
    // The type of a dynamic fact can change too, so the unknown value has the schema's type.
    for (const [name, { observed, type }] of Object.entries(
      provider.schema.resources.get(request.type)!.attributes,
    ))
      if (observed && !stableFacts.has(name)) planned.set(name, unknownValue(type));
    return { ...response, planned: objectValue(planned) };
  },
});

const stableFacts = new Set([
  "os",
  "architecture",
  "cpus",
  "hardware",
  "cloud",
  "virtualization",
  "package_manager",
  "init_system",
  "machine_id",
]);

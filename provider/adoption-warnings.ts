/**
 * @module Warns when a plan adopts an existing object and overwrites its settings. OpenTofu and Terraform show only
 * "will be created" for such an object.
 */

import type { PlanResponse, Provider } from "../src/core/index.ts";
import { warningDiagnostic } from "../src/diagnostics/diagnostic.ts";
import { getFields } from "../src/revision/proposed-object.ts";
import { valuesEqual } from "../src/values/equal.ts";
import { unmarkDeep } from "../src/values/marks.ts";
import { isConfigurable, type ResourceSchema } from "../src/values/schema/schema.ts";
import { isNull, type Value } from "../src/values/value.ts";
import { isWhollyKnown } from "../src/values/walk.ts";

/**
 * Wraps a provider so that its plans warn about adopted objects. The warning lists only setting names, because the
 * protocol does not indicate which values are sensitive. The engine adds the address.
 */
export const withAdoptionWarnings = (provider: Provider): Provider => ({
  ...provider,
  async planResource(request) {
    const response = await provider.planResource(request);
    const { found, action } = response.decision;
    // A replacement is planned a second time, as a create.
    if (found !== "different" || action === "replace") return response;
    const names = findOverwrittenSettings(
      provider.schema.resources.get(request.type)!,
      request.config,
      response,
    );
    const warning = warningDiagnostic(
      "object-will-be-adopted",
      // The summary names the settings, because engines show only one warning per summary.
      `Existing ${request.type} will be adopted${names.length === 0 ? "" : `: ${names.join(", ")}`}`,
      `The object already exists on the host. Applying this plan overwrites ${names.length === 0 ? "the settings that differ" : `its ${names.join(", ")}`}. Run "conn3x plan -engine=tofu" (or -engine=terraform) to list all adopted objects with their differences.`,
    );
    return { ...response, diagnostics: [...response.diagnostics, warning] };
  },
});

/**
 * Returns the configured settings that differ on the host, either directly or through an attribute that is computed
 * from them.
 */
function findOverwrittenSettings(
  { attributes }: ResourceSchema,
  config: Value,
  { planned, decision }: PlanResponse,
): readonly string[] {
  const [set, wanted, existing] = [config, planned, decision.existing ?? planned].map(
    (object) => getFields(unmarkDeep(object).value)!,
  );
  const differing = Object.keys(attributes).filter(
    (name) => isWhollyKnown(wanted!.get(name)!) && !valuesEqual(wanted!.get(name)!, existing!.get(name)!),
  );
  const followed = differing.flatMap((name) => attributes[name]!.follows ?? []);
  return Object.entries(attributes)
    .filter(([name, attribute]) => isConfigurable(attribute) && !isNull(set!.get(name)!))
    .filter(([name, { writeOnly }]) => differing.includes(writeOnly ?? name) || followed.includes(name))
    .map(([name]) => name);
}

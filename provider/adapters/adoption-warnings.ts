/**
 * @module Warns when a plan takes over an object that already exists on the host, such as a file, and overwrites its
 * settings. OpenTofu and Terraform would show only "will be created".
 */

import type { PlanResponse, Provider } from "../../src/core/index.ts";
import { warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { unmarkDeep } from "../../src/values/marks.ts";
import { getFields, isWhollyKnown } from "../../src/values/nested-values.ts";
import { isConfigurable, type ResourceSchema } from "../../src/values/schema/schema.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { valuesEqual } from "../../src/values/value-equality.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";

/**
 * Wraps a provider so that its plans warn when an existing object on the host will be adopted. The warning lists
 * setting names without values, because the plugin protocol does not indicate which values are sensitive.
 */
export function withAdoptionWarnings(provider: Provider): Provider {
  return withPlanDiagnostics(provider, (request, response, isApplying) => {
    const { found, action } = response.decision;
    // Skip replacements. OpenTofu plans a replacement a second time as a create, so the warning would appear twice.
    if (isApplying || found !== "different" || action === "replace") return [];
    const schema = provider.schema.resources.get(request.type)!;
    const names = findOverwrittenSettings(schema, request.config, response);
    const list = names.join(", ");
    const overwritten = names.length === 0 ? "the settings that differ" : `its ${list}`;
    const warning = warningDiagnostic(
      "object-will-be-adopted",
      // Put the setting names in the summary, because OpenTofu and Terraform collapse warnings that have the same
      // summary.
      `Existing ${request.type} will be adopted${names.length === 0 ? "" : `: ${list}`}`,
      `The object already exists on the host. Applying this plan overwrites ${overwritten}. Run "conn3x plan -engine=tofu" (or -engine=terraform) to list all adopted objects with their differences.`,
    );
    return [warning];
  });
}

/**
 * Returns the names of the configured settings that differ from the host. A setting also counts if an attribute derived
 * from it differs, such as the hash of a file's content.
 */
function findOverwrittenSettings(
  { attributes }: ResourceSchema,
  config: Value,
  { planned, decision }: PlanResponse,
): readonly string[] {
  const getUnmarkedFields = (object: Value) => getFields(unmarkDeep(object).value)!;
  const configured = getUnmarkedFields(config);
  const wanted = getUnmarkedFields(planned);
  const existing = getUnmarkedFields(decision.existing ?? planned);
  const differing = Object.keys(attributes).filter(
    (name) => isWhollyKnown(wanted.get(name)!) && !valuesEqual(wanted.get(name)!, existing.get(name)!),
  );
  const followed = differing.flatMap((name) => attributes[name]!.follows ?? []);
  return Object.entries(attributes)
    .filter(([name, attribute]) => isConfigurable(attribute) && !isNull(configured.get(name)!))
    .filter(([name, { writeOnly }]) => differing.includes(writeOnly ?? name) || followed.includes(name))
    .map(([name]) => name);
}

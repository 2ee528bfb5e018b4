/** @module Resolves references to resources and data sources. */
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import { inModule } from "../../../values/address.ts";
import type { PathStep } from "../../../values/path.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { undeclaredReferenceError, unknownInstanceError } from "../names/reference-errors.ts";
import { instanceKeyFromStep } from "../names/traversal.ts";
import type { RecordedResourceReference, ResourceValueReader } from "./resource-values.ts";

/** Resolves a reference to a whole resource or to one of its instances, and records the access in `accesses`. */
export function resolveResource(
  resources: ResourceValueReader,
  local: string,
  steps: readonly PathStep[],
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): ReferenceResolution {
  if (!module.resources.has(local)) return undeclaredReferenceError("resource", local, module.resources);
  const address = inModule(module.address, local);
  const shape = resources.shape(address);
  const key = shape === "single" || shape === "unknown" ? undefined : instanceKeyFromStep(shape, steps[1]);
  if (shape === "single" || key === undefined) {
    accesses?.push({ resource: address, of: shape === "single" ? "one" : "all", key: undefined });
    return { value: resources.whole(address), consumed: 1 };
  }
  const value = resources.instance(address, key);
  if (value === undefined) return unknownInstanceError(address, key);
  accesses?.push({ resource: address, of: "one", key });
  return { value, consumed: 2 };
}

/** Resolves `data.TYPE.NAME`. Apart from the `data` prefix, this is the same as resolving a resource reference. */
export function resolveData(
  resources: ResourceValueReader,
  type: string,
  [, ...steps]: readonly PathStep[],
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): ReferenceResolution {
  const [name] = steps;
  if (name === undefined || !("attribute" in name))
    return {
      code: "incomplete-reference",
      summary: "Incomplete reference to a data source",
      detail: `A reference to a data source must include its name, as in data.${type}.NAME.`,
    };
  const found = resolveResource(resources, `data.${type}.${name.attribute}`, steps, module, accesses);
  return "consumed" in found ? { ...found, consumed: found.consumed + 1 } : found;
}

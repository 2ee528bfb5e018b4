/** @module Lists the expressions whose values a run needs, which determine the ephemeral resources to open. */
import { collectResourceExpressions } from "../../compiler/index.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { ModuleExpressions } from "../evaluate/names/reference-index.ts";
import type { Plan } from "../plan.ts";
import { listConfiguredInstances } from "./configured-instances.ts";
import { createSelection } from "./selection.ts";
import { normalizeSelection, type RunFilterOptions } from "./selection-options.ts";

/** Returns the expressions of the selected resources and of the conditions that a run checks. */
export function listEvaluatedExpressions(
  loaded: LoadedConfiguration,
  options: RunFilterOptions,
  mode: Plan["mode"],
): readonly ModuleExpressions[] {
  const selected = mode === "normal" ? findSelectedResources(loaded, options) : new Set<string>();
  // A destroy does not evaluate the steps, but it may run the maintenance actions.
  const resources = [...loaded.resources.values()].filter(
    ({ resource }) => selected.has(resource.address) || (mode === "destroy" && resource.origin?.maintenance),
  );
  const conditions = (mode === "destroy" ? [] : loaded.modules).map((module) => {
    const { checks, outputs } = module.configuration;
    const all = [
      ...checks.flatMap(({ assertions }) => assertions),
      ...[...outputs.values()].flatMap(({ preconditions = [] }) => preconditions),
    ];
    return { module, expressions: all.flatMap(({ condition, message }) => [condition, message]) };
  });
  return [
    ...resources.map(({ resource, module }) => ({
      module,
      expressions: collectResourceExpressions(resource),
    })),
    ...conditions,
  ];
}

/** Returns the addresses of the resources that have a selected instance, or whose instances are not known yet. */
function findSelectedResources(loaded: LoadedConfiguration, options: RunFilterOptions): ReadonlySet<string> {
  const selection = createSelection(normalizeSelection(options), loaded, { resources: new Map() }, "normal");
  if (!selection.isPartial) return new Set(loaded.resources.keys());
  // Whether `-limit` selects a shared handler depends on the state, which has not been read yet.
  const instances = listConfiguredInstances(loaded).filter(
    (instance) =>
      instance.hasUnknownKeys || instance.isShared || selection.includes(instance.resource, instance),
  );
  return new Set(instances.map(({ resource }) => resource));
}

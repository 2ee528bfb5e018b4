/**
 * @module Finds the objects of steps that a partial run does not select. An unselected step still declares its object,
 * so deleting another step that manages the same object must not destroy its data.
 */
import { configuredWithId, type ManagedObject, removalDeletesData } from "../../../core/index.ts";
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { isNull } from "../../../values/value.ts";
import { evaluateInstanceConfig } from "../plan-instance.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import type { PlanningState } from "../planning-state.ts";

/** Registers the unselected stored instances with the provider, so that no selected step deletes their keys. */
export function recordUnselected({ selection, refreshed, provider }: PlanningState): void {
  if (!selection.isPartial) return;
  for (const [resource, instances] of refreshed) {
    for (const { subject, type, object, private: priorPrivate } of instances.values()) {
      if (isNull(object) || selection.includes(resource, subject)) continue;
      provider.recordUnplanned?.({ type: type.name, prior: object, config: object, priorPrivate }, object);
    }
  }
}

/**
 * Returns the configured objects of unselected instances, or their stored objects in a destroy run. Only resource types
 * for which the plan would delete data are included. No host is read.
 *
 * @param ending the instances whose stored objects the plan removes
 */
export function findUnselectedObjects(
  { mode, selection, refreshed, unapplied, planned, scopes }: PlanningState,
  ending: readonly PlannedInstance[],
): readonly ManagedObject[] {
  if (!selection.isPartial) return [];
  const withData = ending.filter(({ type, existing }) => removalDeletesData(type.name, existing!.object));
  const types = new Set(withData.map(({ type }) => type.name));
  if (mode === "destroy")
    return [...refreshed.values()]
      .flatMap((instances) => [...instances.values()])
      .filter(({ type, resource, subject }) => types.has(type.name) && !selection.includes(resource, subject))
      .map(({ type, object, subject: { address, host } }) => ({ type, planned: object, address, host }));
  const stored = [...planned.values()]
    .flat()
    .filter(({ resource, subject }) => !selection.includes(resource, subject))
    .map(({ loaded, self, subject, existing }) => ({ loaded: loaded!, self, subject, refreshed: existing }));
  return [...unapplied.all(), ...stored].flatMap((instance) => {
    const { type } = instance.loaded;
    if (!types.has(type.name)) return [];
    // The errors of an instance are reported by the run that selects it.
    const configured = evaluateInstanceConfig(instance, scopes, [], (diagnostics) => !hasErrors(diagnostics));
    const object = configured && configuredWithId(type.name, configured.config);
    const { address, host } = instance.subject;
    return object === undefined ? [] : [{ type, planned: object, address, host }];
  });
}

/**
 * @module Finds the objects managed by steps that a targeted run excludes. If a targeted step that manages the same
 * object is deleted, the object and its data must be preserved.
 */

import { type Change, configuredWithId, mayDeleteContents } from "../../../core/index.ts";
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { noChangeDecision } from "../../../revision/decide-instance-action.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { evaluateInstanceConfig } from "../instance-config.ts";
import type { PlannerWorkingState } from "../planning-state.ts";

/**
 * Registers the instances that a targeted run excludes with the provider, so that the targeted steps do not delete keys
 * that the excluded steps still manage.
 */
export function recordUnselected({ selection, refreshed, provider }: PlannerWorkingState): void {
  if (!selection.isPartial) return;
  for (const [resource, instances] of refreshed) {
    for (const { subject, type, object, marks, private: priorPrivate } of instances.values()) {
      if (isNull(object) || selection.includes(resource, subject)) continue;
      const sensitivePaths = marks.map(({ path }) => path);
      const request = { type: type.name, prior: object, config: object, priorPrivate, sensitivePaths };
      provider.recordUnplanned?.(request, object);
    }
  }
}

/**
 * Returns the objects managed by instances that a targeted run excludes, so that they can be protected from deletion.
 * The result is empty unless the plan can delete data or delivered files. The values come from the configuration, or from
 * the state in a destroy run.
 * @param changes the deletions and the configured instances of the plan
 */
export function findUnselectedObjects(
  { mode, selection, refreshed, unapplied, planned, scopes, bypassed, expansions }: PlannerWorkingState,
  changes: readonly Change[],
): readonly Change[] {
  if (!selection.isPartial) return [];
  const deleting = changes.filter(mayDeleteContents);
  if (deleting.length === 0) return [];
  const types = new Set(deleting.map(({ type }) => type));
  if (mode === "destroy")
    return [...refreshed.values()]
      .flatMap((instances) => [...instances.values()])
      .filter(({ object, resource, subject }) => !isNull(object) && !selection.includes(resource, subject))
      .map(({ type, object, subject, resource }) =>
        toUnselected({ type: type.name, subject, resource }, object),
      );
  const stored = [...planned.values()]
    .flat()
    .filter(({ resource, subject }) => !selection.includes(resource, subject))
    .map(({ loaded, self, subject, existing }) => ({ loaded: loaded!, self, subject, refreshed: existing }));
  // A bypassed host may be configured with the address of a selected one, for example after it was renamed.
  return [...unapplied.all(), ...stored, ...bypassed.listConfigured(types, expansions)].flatMap(
    (instance) => {
      const { type, resource } = instance.loaded;
      // Ignore evaluation errors, because this instance is not targeted by the current run.
      const configured = evaluateInstanceConfig(
        instance,
        scopes,
        [],
        (diagnostics) => !hasErrors(diagnostics),
      );
      const object = configured && configuredWithId(type.name, configured.config);
      return object === undefined
        ? []
        : toUnselected({ type: type.name, subject: instance.subject, resource: resource.address }, object);
    },
  );
}

const toUnselected = (instance: Pick<Change, "type" | "subject" | "resource">, object: Value): Change => ({
  ...instance,
  outside: "unselected",
  decision: noChangeDecision,
  before: object,
  after: object,
  marks: [],
});

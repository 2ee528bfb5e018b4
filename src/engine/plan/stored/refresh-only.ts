/** @module Builds a refresh-only plan, which updates the state from the hosts without changing them. */

import { decodePrivate, isLiveReadType } from "../../../core/index.ts";
import { revealDrift } from "../../../revision/hold.ts";
import { findDifferences } from "../../../revision/value-differences.ts";
import { isNull, nullValue } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { storableVariables } from "../../evaluate/variables/ephemeral-values.ts";
import type { Plan } from "../../plan.ts";
import { goneReason } from "../choose-action.ts";
import { type PlannedInstance, toPlannedChange } from "../planned-instance.ts";
import { hideSensitiveFileDiffs } from "../sensitive-file-diffs.ts";
import { hasStateChanged, type RefreshedInstance, type RefreshedInstances } from "./refresh.ts";

/**
 * Builds a refresh-only plan. It reports every difference between the hosts and the state as drift, and does not
 * propose any actions.
 */
export function refreshOnlyPlan(
  refreshed: RefreshedInstances,
  loaded: LoadedConfiguration,
  diagnostics: Plan["diagnostics"],
): Plan {
  // List the changes in the order in which the resources are applied, not in the order of the state file.
  const resources = new Set([...loaded.resources.keys(), ...refreshed.keys()]);
  const all = [...resources].flatMap((address) => [...(refreshed.get(address)?.values() ?? [])]);
  const changes = all.map((one) => toPlannedChange(toDriftInstance(one, loaded), undefined, one));
  const realNames = all.map((one) => one.realNames);
  return {
    mode: "refresh-only",
    changes: hideSensitiveFileDiffs(changes, undefined, realNames),
    outputs: [],
    diagnostics,
    stateChanged: hasStateChanged(refreshed),
    variables: storableVariables(loaded),
    planTime: loaded.planTime,
  };
}

function toDriftInstance(instance: RefreshedInstance, loaded: LoadedConfiguration): PlannedInstance {
  const { subject, resource, key, type, before } = instance;
  const { hiddenDrift } = decodePrivate(type.schema, instance.private);
  const gone = hiddenDrift === "missing" || isNull(instance.object);
  const object = gone ? nullValue(before.type) : revealDrift(instance.object, hiddenDrift);
  const drift = gone || isLiveReadType(type.name) ? [] : findDifferences(before, object);
  return {
    subject,
    resource,
    key,
    type,
    loaded: loaded.resources.get(resource),
    existing: { ...instance, object: before },
    priorPrivate: instance.private,
    unsettled: false,
    self: {},
    config: object,
    planned: object,
    plannedPrivate: instance.private,
    marks: instance.marks,
    accesses: [],
    decision: {
      action: "none",
      reasons: gone ? [goneReason(instance.rebuilt)] : drift.length > 0 ? [{ kind: "drift" }] : [],
      edits: [],
      drift,
      requiresReplace: [],
      ...(instance.contents && { contents: instance.contents }),
      ...(instance.isRestored && { isRestored: true }),
    },
  };
}

/** @module Schedules a `before` action that is not in the state yet ahead of the changes that it watches (rule C16). */

import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { findNewBeforeActions } from "./new-before-actions.ts";
import { type PlannedInstance, toPlannedChange } from "./planned-instance.ts";

/** Returns the instances with `runsAhead` set for each such action whose settings are known. */
export function withFirstDrains(
  instances: readonly PlannedInstance[],
  loaded: LoadedConfiguration,
): readonly PlannedInstance[] {
  const isChangingAction = ({ loaded, decision }: PlannedInstance) =>
    loaded?.resource.origin?.maintenance === "before" && decision.action !== "none";
  if (!instances.some(isChangingAction)) return instances;
  const changes = instances.map((one) => toPlannedChange(one, undefined, one.existing));
  const addresses = new Set(findNewBeforeActions(changes, loaded).inService.map(({ address }) => address));
  return instances.map((one) =>
    addresses.has(one.subject.address) && hasKnownSettings(one)
      ? { ...one, decision: { ...one.decision, runsAhead: true } }
      : one,
  );
}

const hasKnownSettings = ({ config }: PlannedInstance): boolean =>
  getFields(config)!
    .entries()
    .every(([name, value]) => name === "triggers" || isWhollyKnown(value));

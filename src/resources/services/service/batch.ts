/** @module Applies adjacent `service` steps, or their removals, as one transaction. */

import { type BatchHooks, getFacts } from "../../framework/index.ts";
import { mergeUnitOperations } from "../systemd_unit/merge-unit-operations.ts";
import { getBatchGroup, isBatchable, mayStartOrStop, startsUnit } from "./batch-rules.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { ServiceSettings } from "./schema.ts";

export const serviceBatch: BatchHooks<ServiceSettings, ServiceFacts> = {
  group: ({ config }) => getBatchGroup("services", config),
  isExclusive: ({ config }) => mayStartOrStop(config),
  predict({ step: { desired, found }, earlierOfKind }) {
    const unit = getFacts(found);
    // Aliases, masks and outdated units need the checks of a single step.
    if (!isBatchable(desired.name, unit) || !unit.isCurrent || desired.masked === true) return undefined;
    if (earlierOfKind.some((other) => getFacts(other.found)!.id === unit.id)) return undefined;
    if (!startsUnit(desired, unit)) return found;
    // A oneshot unit can forget that it has run, and would be started again.
    return unit.isOneshot || unit.starting ? undefined : found;
  },
  merge: mergeUnitOperations,
  mergesRemovals: true,
  spansLocks: true,
};

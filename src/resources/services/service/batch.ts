/** @module Applies adjacent `service` steps, or their removals, as one transaction. */

import { type BatchHooks, getFacts } from "../../framework/index.ts";
import { mergeUnitOperations } from "../systemd_unit/merge-unit-operations.ts";
import {
  getBatchGroup,
  isBatchable,
  keepsState,
  listAwaitedUnits,
  mayStartDuringWatch,
  startsUnit,
} from "./batch-rules.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { ServiceSettings } from "./schema.ts";

export const serviceBatch: BatchHooks<ServiceSettings, ServiceFacts> = {
  group: ({ config }) => getBatchGroup("services", config),
  predict({ step: { name, desired, found }, earlierOfKind }) {
    const unit = getFacts(found);
    // Aliases, masks and outdated units need the checks of a single step.
    if (!isBatchable(desired.name, unit) || !unit.isCurrent || desired.masked === true) return undefined;
    if (earlierOfKind.some((other) => getFacts(other.found)!.id === unit.id)) return undefined;
    const awaited = listAwaitedUnits(name, earlierOfKind);
    if (!startsUnit(desired, unit))
      return awaited.length === 0 || keepsState(desired, unit) ? found : undefined;
    // A stop does not undo a oneshot unit. It can also forget that it has run, and would be started again.
    if (unit.isOneshot || unit.starting) return undefined;
    return mayStartDuringWatch(unit.id!, awaited) ? found : undefined;
  },
  merge: mergeUnitOperations,
  mergesRemovals: true,
  spansLocks: true,
};

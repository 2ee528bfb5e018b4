/** @module Applies adjacent `timer` steps, or their removals, as one transaction. */

import { type BatchHooks, getFacts } from "../../framework/index.ts";
import { getBatchGroup, isBatchable } from "../service/batch-rules.ts";
import type { UnitFacts } from "../systemd_unit/facts.ts";
import { mergeUnitOperations } from "../systemd_unit/merge-unit-operations.ts";
import type { TimerSettings } from "./schema.ts";

export const timerBatch: BatchHooks<TimerSettings, UnitFacts> = {
  group: ({ config }) => getBatchGroup("timers", config),
  predict({ step: { desired, found }, earlierOfKind, isIgnored }) {
    if (!isBatchable(desired.name, getFacts(found)?.unit)) return undefined;
    // A failed transaction can leave a timer paused, and only a step that manages its state would start it again.
    if (isIgnored("enabled")) return undefined;
    return earlierOfKind.some((other) => other.desired.name === desired.name) ? undefined : found;
  },
  merge: mergeUnitOperations,
  mergesRemovals: true,
  spansLocks: true,
};

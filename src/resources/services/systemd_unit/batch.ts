/** @module Applies adjacent `systemd_unit` steps, or their removals, as one transaction. */

import { type BatchHooks, type BatchPredictRequest, getFacts, getFileText } from "../../framework/index.ts";
import {
  getBatchGroup,
  isBatchable,
  keepsState,
  mayStartOrStop,
  startsUnit,
} from "../service/batch-rules.ts";
import { selectActions } from "../service/unit-actions.ts";
import type { UnitFacts } from "./facts.ts";
import { mergeUnitOperations } from "./merge-unit-operations.ts";
import { extractInstallSettings } from "./operations.ts";
import type { UnitSettings } from "./schema.ts";
import { changesCalendar } from "./timer-schedule.ts";

export const unitBatch: BatchHooks<UnitSettings, UnitFacts> = {
  group: ({ config }) => getBatchGroup("units", config),
  isExclusive: ({ config }) => mayStartOrStop(config),
  predict: (request) => (canJoinBatch(request) ? request.step.found : undefined),
  merge: mergeUnitOperations,
  mergesRemovals: true,
  spansLocks: true,
};

function canJoinBatch({
  step: { desired, found },
  earlierOfKind,
}: BatchPredictRequest<UnitSettings, UnitFacts>): boolean {
  const { unit, files = [] } = getFacts(found) ?? {};
  if (!isBatchable(desired.name, unit)) return false;
  const content = String(desired.content);
  const oldContent = getFileText(files[0]!);
  const isDropIn = desired.drop_in !== null;
  const isNew = !unit.exists && !isDropIn && files[0]!.content === undefined;

  // A failed transaction could leave a timer paused. The request may also be the removal of a drop-in.
  const mayPause = changesCalendar(desired.name, oldContent, isDropIn ? "" : content);
  if (unit.exists && (mayPause || changesCalendar(desired.name, oldContent, content))) return false;
  // No read would show that a transaction has failed to create these links.
  const changesLinks = extractInstallSettings(content) !== extractInstallSettings(oldContent);
  if (unit.exists ? changesLinks : /^\s*(?:Alias|Also)\s*=/m.test(content)) return false;

  const isSameState = keepsState(desired, unit);
  const siblings = earlierOfKind.filter((other) => other.desired.name === desired.name);
  const onlyAddsDropIns =
    isDropIn && isSameState && siblings.every((other) => other.desired.drop_in !== null);
  if (siblings.length > 0 && !onlyAddsDropIns) return false;
  if (!isNew && !isSameState && !unit.isCurrent) return false;

  if (startsUnit(desired, unit)) {
    // A oneshot unit can forget that it has run, and would be started again.
    const isOneshot = unit.isOneshot || /^\s*Type\s*=\s*oneshot/m.test(content);
    return !isOneshot && !unit.starting;
  }
  if (isNew || unit.running) return true;
  // An earlier unit can start one that exists, which must then still have its old file.
  return earlierOfKind.every(({ operations }) => selectActions(operations, "start").length === 0);
}

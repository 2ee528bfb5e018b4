/** @module Applies adjacent `systemd_unit` steps, or their removals, as one transaction. */

import { type BatchHooks, type BatchPredictRequest, getFacts, getFileText } from "../../framework/index.ts";
import {
  getBatchGroup,
  isBatchable,
  keepsState,
  listAwaitedUnits,
  listStartedUnits,
  mayStartDuringWatch,
  startsUnit,
} from "../service/batch-rules.ts";
import type { UnitFacts } from "./facts.ts";
import { mergeUnitOperations } from "./merge-unit-operations.ts";
import { extractInstallSettings } from "./operations.ts";
import type { UnitSettings } from "./schema.ts";
import { changesCalendar } from "./timer-schedule.ts";

export const unitBatch: BatchHooks<UnitSettings, UnitFacts> = {
  group: ({ config }) => getBatchGroup("units", config),
  predict: (request) => (canJoinBatch(request) ? request.step.found : undefined),
  merge: mergeUnitOperations,
  mergesRemovals: true,
  spansLocks: true,
};

function canJoinBatch({
  step: { name, desired, found },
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

  const awaited = listAwaitedUnits(name, earlierOfKind);
  if (startsUnit(desired, unit)) {
    // A stop does not undo a oneshot unit. It can also forget that it has run, and would be started again.
    if (unit.isOneshot || unit.starting || /^\s*Type\s*=\s*oneshot/m.test(content)) return false;
    // If an earlier service dies, a new file is deleted again, whereas an edit could not be undone.
    return (isNew || content === oldContent) && mayStartDuringWatch(desired.name, awaited);
  }
  if (isNew) return true;
  // An earlier unit can start one that exists, which must then still have its old file.
  return awaited.length === 0 && (unit.running || listStartedUnits(earlierOfKind).length === 0);
}

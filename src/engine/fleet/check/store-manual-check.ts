/** @module Stores the result of `conn3x drift` for `conn3x status`. */
import type { Plan } from "../../index.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import {
  type CheckResult,
  CheckStore,
  hasSameSelection,
  manualCheckName,
  readSchedules,
  type ScheduleSettings,
  selectsWholeFleet,
} from "./check-store.ts";
import { summarizeDrift } from "./check-summary.ts";

/**
 * Replaces the results of the schedules that have the same selection. Without such a schedule, only the result of the whole
 * fleet is stored. The time of the last successful check is kept, so that a manual check cannot hide a broken schedule.
 *
 * @throws BackendError
 */
export async function storeManualCheck(
  objects: ObjectStore,
  {
    selection,
    ...check
  }: Pick<CheckResult, "id" | "started" | "apply"> & Pick<ScheduleSettings, "selection">,
  plan: Plan,
): Promise<void> {
  const matching = (await readSchedules(objects)).filter((one) => hasSameSelection(one.selection, selection));
  if (matching.length === 0 && !selectsWholeFleet(selection)) return;
  const result: CheckResult = {
    ...summarizeDrift(plan),
    ...check,
    finished: new Date().toISOString(),
    isManual: true,
  };
  for (const { name } of matching.length > 0 ? matching : [{ name: manualCheckName }])
    await new CheckStore(objects, name).write("result", result);
}

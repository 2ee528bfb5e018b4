/** @module Stores the result of `conn3x drift` for `conn3x status`. */
import type { Project } from "../../engine/engine.ts";
import type { Plan } from "../../engine/plan.ts";
import { createFleetMaintenanceStore } from "../storage/fleet-maintenance-store.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import { type CheckResult, CheckStore, manualCheckName } from "./check-store.ts";
import { summarizeDrift } from "./check-summary.ts";

/**
 * Stores the result of a check of the whole fleet. It never replaces the result of a schedule, because alerts must not
 * depend on the checkout and the network of one user.
 *
 * @throws BackendError
 */
export async function storeManualCheck(
  objects: ObjectStore,
  check: Pick<CheckResult, "id" | "started" | "apply">,
  project: Project,
  plan: Plan,
): Promise<void> {
  await new CheckStore(objects, manualCheckName).write("result", {
    ...summarizeDrift(plan, await createFleetMaintenanceStore(objects, project).read()),
    ...check,
    finished: new Date().toISOString(),
  });
}

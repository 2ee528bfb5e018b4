/** @module Keeps the bundles of schedules in step with the configuration that has been applied. */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { CheckStore, readSchedules, reencryptChecks, selectsWholeFleet } from "../check/check-store.ts";
import { markApplyEnd, readApplyMarker } from "../run/apply-marker.ts";
import type { RunStatus } from "../run/protocol.ts";
import { getRunPrefix } from "../run/run-records.ts";
import type { FleetRunRequest } from "../run/run-request.ts";
import { collectDiagnostics } from "../shards/shard-session.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import { haveSameInputs } from "../trust/bundle.ts";
import { type ScheduleAuthor, type SignedSchedule, signSchedule } from "./sign-schedule.ts";

const getRenewalPrefix = (run: string): string => `${getRunPrefix(run)}renewals/`;

/**
 * Signs every schedule of drift checks with the configuration of an apply. Call it before the plan, because the files may change while
 * the prompt is open. The new bundles are stored with the run, so that they take effect even if the client is killed.
 *
 * @returns a warning for each schedule that cannot be renewed
 */
export async function prepareRenewals(author: ScheduleAuthor, run: string): Promise<readonly Diagnostic[]> {
  const { objects } = author.storage;
  const { result: schedules = [], diagnostics } = await collectDiagnostics(() => readSchedules(objects));
  const warnings = diagnostics.map((problem) => notRenewedWarning("The schedules were", problem));
  // The plan of an apply does not show procedures, so its approval must not extend to an edited one.
  for (const current of schedules.filter(({ procedure }) => procedure === undefined)) {
    const { diagnostics: problems } = await collectDiagnostics(async () => {
      const renewal = await signSchedule(author, current);
      await objects.write(getRenewalPrefix(run) + current.name, JSON.stringify(renewal));
    });
    warnings.push(...problems.map((one) => notRenewedWarning(`The schedule "${current.name}" was`, one)));
  }
  return warnings;
}

/**
 * Records the end of an apply, and renews the schedules if it has made changes. A different configuration replaces that of
 * a schedule only if the apply has covered the whole fleet. It can be repeated safely.
 *
 * @throws BackendError
 */
export async function finishApply(
  objects: ObjectStore,
  { id, mode, selection }: Pick<FleetRunRequest, "id" | "mode" | "selection">,
  result: RunStatus["result"],
): Promise<void> {
  const keys = await objects.list(getRenewalPrefix(id));
  const hasChanges = (await readApplyMarker(objects))?.run === id;
  const coversFleet =
    mode === "normal" && selectsWholeFleet(selection) && (result === "applied" || result === "incomplete");
  for (const key of hasChanges ? keys : []) {
    const stored = await objects.read(key);
    if (stored === undefined) continue;
    const { schedule, archive }: SignedSchedule = JSON.parse(stored.text);
    const store = new CheckStore(objects, schedule.name);
    const current = await store.read("schedule");
    // A schedule that has been deleted or set again in the meantime must not return.
    if (current?.created !== schedule.created) continue;
    if (coversFleet || haveSameInputs(current.bundle, schedule.bundle))
      await store.replaceSchedule({ ...schedule, afterApply: id }, archive);
  }
  await objects.remove(keys);
  await markApplyEnd(objects, id);
  await reencryptChecks(objects);
}

const notRenewedWarning = (subject: string, { detail }: Diagnostic): Diagnostic =>
  warningDiagnostic(
    "schedule-not-renewed",
    "Failed to renew a schedule",
    `${subject} not renewed, so the drift checks still use the previous configuration. ${detail}\n\nThe apply was not affected. To renew a schedule, run "conn3x schedules set" again.`,
  );

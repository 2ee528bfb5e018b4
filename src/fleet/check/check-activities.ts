/** @module The activities of a scheduled check that execute its bundle on the workers of a zone. */

import {
  type CheckError,
  type CheckSummary,
  summarizeDrift,
  summarizeErrors,
} from "../../engine/history/index.ts";
import type { ActivityContext } from "../run/activity-context.ts";
import { runCombinePlans } from "../run/combine-plans-activity.ts";
import { createActivityContext, type RunActivityOptions } from "../run/create-run-activities.ts";
import { runPlanShard } from "../run/plan-shard-activity.ts";
import type { RunReference } from "../run/protocol.ts";
import { RunRecords } from "../run/run-records.ts";
import { createFleetMaintenanceStore } from "../storage/fleet-maintenance-store.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { extractBundle, type OpenedBundle, readVerified, verifyBundle } from "../trust/bundle.ts";
import { TrustError } from "../trust/trust-error.ts";
import type { ZoneCheckActivities } from "./check-protocol.ts";
import { CheckStore } from "./check-store.ts";

/**
 * Checks that a reference from Temporal names the running check of a schedule, and that the schedule's bundle is trusted.
 * Call it before every activity, so that deleting the schedule or revoking its key takes effect at once.
 *
 * @returns a function that extracts the bundle into a private directory
 * @throws TrustError or BackendError
 */
export async function verifyCheck(
  { objects, workspace }: FleetStorage,
  run: RunReference,
  allowedSigners: string,
): Promise<(directory: string) => Promise<OpenedBundle>> {
  const store = new CheckStore(objects, run.schedule!);
  const [schedule, running] = await Promise.all([store.read("schedule"), store.read("running")]);
  if (running?.id !== run.id || running.digest !== run.bundle || schedule?.digest !== run.bundle)
    throw new TrustError(
      "check-not-current",
      "Check is no longer valid",
      `The schedule "${store.name}" has been deleted or replaced, or has started another check. No action is needed.`,
    );
  const verified = await verifyBundle(schedule.bundle, allowedSigners, (problem) => {
    const detail = `The bundle of the schedule "${store.name}" was refused. ${problem} Run "conn3x schedules set" again with a key that the worker's allowed_signers file lists.`;
    return new TrustError("bundle-not-trusted", "Bundle is not trusted", detail);
  });
  const { request, files } = verified.manifest;
  if (request.schedule !== store.name || request.workspace !== workspace || request.procedure !== undefined)
    throw new TrustError(
      "bundle-of-another-run",
      "Bundle belongs to another run",
      `The stored bundle was not signed for the schedule "${store.name}" in the workspace "${workspace}". Check who can write to the backend.`,
    );
  return async (directory) => {
    const archive = await readVerified(objects, store.getArchiveKey(schedule.digest), files);
    const { id, shards, started: planTime } = running;
    return {
      ...(await extractBundle(verified, archive, directory)),
      request: { ...request, id, shards, planTime },
    };
  };
}

/** The name of the summary that holds the errors of the whole check. No shard has this ID. */
export const combinedSummaryName = "combined";

export const getSummaryKey = (store: CheckStore, id: string, shard: string): string =>
  `${store.getWorkPrefix(id)}summaries/${shard}`;

/** Stores the reason why an activity has failed in place of its summary, unless the check has ended. */
export async function storeCheckFailure(
  { objects }: FleetStorage,
  { run, shard = combinedSummaryName }: { readonly run: RunReference; readonly shard?: string },
  problem: CheckError,
): Promise<void> {
  const store = new CheckStore(objects, run.schedule!);
  if ((await store.read("running"))?.id !== run.id) return;
  const summary = summarizeErrors([{ ...problem, severity: "error" }]);
  await objects.write(getSummaryKey(store, run.id, shard), JSON.stringify(summary));
}

/** The default time limit in seconds. Nobody watches a check, so a command that never ends must fail only its own host. */
const fallbackTimeout = 300;

/** Creates the activities for the request that {@link verifyCheck} has returned. They take no lease and write no state. */
export function createCheckActivities(options: RunActivityOptions): ZoneCheckActivities {
  const { storage, request, project } = options;
  const store = new CheckStore(storage.objects, request.schedule!);
  const records = new RunRecords(
    storage.objects,
    request.id,
    project.configuration,
    store.getWorkPrefix(request.id),
  );
  const poolOptions = { ...options.poolOptions, fallbackTimeout };
  const context: ActivityContext = {
    ...createActivityContext({ ...options, poolOptions, request: { ...request, keepsGoing: true } }),
    records,
    events: () => {},
  };
  const writeSummary = (name: string, summary: CheckSummary) =>
    storage.objects.write(getSummaryKey(store, request.id, name), JSON.stringify(summary));
  return {
    async checkShard({ shard, round }) {
      let hasUnmatched = false;
      const drained = await createFleetMaintenanceStore(storage.objects, project).read();
      const result = await runPlanShard(context, shard, round, async ({ plan, diagnostics, unmatched }) => {
        hasUnmatched = unmatched.length > 0;
        await writeSummary(
          shard,
          plan === undefined ? summarizeErrors(diagnostics) : summarizeDrift(plan, drained),
        );
      });
      return { ...result, hasUnmatched };
    },
    async combineChecks({ round }) {
      const planned = new Set(await records.list("planned"));
      const shards = request.shards.filter(({ id }) => planned.has(id));
      const { status } = await runCombinePlans({ ...context, request: { ...request, shards } }, round);
      await writeSummary(
        combinedSummaryName,
        summarizeErrors((await records.read("errors", round))?.record ?? []),
      );
      return { status };
    },
  };
}

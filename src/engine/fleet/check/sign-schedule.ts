/** @module Signs the bundle of a schedule, when the schedule is set and again with each apply. */
import { version } from "../../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { createRunAttribution } from "../../../host/ssh/index.ts";
import { isExecutionForbidden } from "../../../platform/process/start.ts";
import type { Project } from "../../index.ts";
import { defaultParallelism } from "../../sharded-run/index.ts";
import { BackendError } from "../../state/state-backend.ts";
import { markApplyEnd, readApplyMarker } from "../run/apply-marker.ts";
import { getRunPrefix } from "../run/run-records.ts";
import type { FleetRunRequest, HistoryPolicy } from "../run/run-request.ts";
import { loadFleetLayout, prepareShards } from "../shards/select-shards.ts";
import { collectDiagnostics, ShardCommandError } from "../shards/shard-session.ts";
import type { FleetStorage, ObjectStore } from "../storage/fleet-storage.ts";
import { rethrowTrustError } from "../temporal/rethrow-trust-error.ts";
import { createBundle } from "../trust/bundle.ts";
import { loadSigner } from "../trust/signer.ts";
import { CheckStore, readSchedules, type Schedule, type ScheduleSettings } from "./check-store.ts";

export interface ScheduleAuthor {
  readonly storage: FleetStorage;
  readonly project: Project;
  /** The path of the SSH key. The default is `CONN3X_SIGNING_KEY`. */
  readonly signingKey: string | undefined;
  readonly history: HistoryPolicy | undefined;
}

/** A schedule that has not been stored yet, with the archive of its files. */
export interface SignedSchedule {
  readonly schedule: Schedule;
  readonly archive: string;
}

/**
 * Signs a bundle that permits only the drift checks of one schedule in one workspace.
 * @throws BackendError or ShardCommandError
 */
export async function signSchedule(
  { storage, project, signingKey, history }: ScheduleAuthor,
  { name, timing, selection, queue, created }: ScheduleSettings,
): Promise<SignedSchedule> {
  if (isExecutionForbidden())
    throw new BackendError(
      "conflicting-options",
      "Conflicting options",
      "A schedule cannot be signed with -no-exec, because the workers would execute the configuration without that restriction.",
    );
  const signer = await loadSigner(process.env, signingKey).catch(rethrowTrustError);
  const { limit = [] } = selection;
  const layout = loadFleetLayout(project, limit.length > 0);
  await prepareShards(storage, layout);
  const { selected, problems } = layout.hosts.applyLimit(limit, [...layout.placements.keys()]);
  if (problems.length > 0) throw new ShardCommandError(...problems);
  const signed = new Date().toISOString();
  // Each check replaces the ID, the time and the shards.
  const request: FleetRunRequest = {
    ...createRunAttribution(),
    ...{ workspace: storage.workspace, operation: "plan", isDriftCheck: true, schedule: name, selection },
    ...{ mode: "refresh-only", refresh: true, replace: [], lockTimeout: 0, parallelism: defaultParallelism },
    ...{ planTime: signed, shards: [] },
  };
  const { bundle, digest, archive } = await createBundle({ project, request, version, signer }).catch(
    rethrowTrustError,
  );
  const schedule: Schedule = {
    ...{ name, timing, selection, queue, created, bundle, digest, signed, history },
    user: request.user,
    hosts: selected.map((host) => [host, layout.placements.get(host)!.zone]),
    rootZone: layout.rootZone,
    afterApply: (await readApplyMarker(storage.objects))?.run,
  };
  return { schedule, archive };
}

interface Renewal extends SignedSchedule {
  /** The digest of the bundle that the renewal replaces. */
  readonly replaces: string;
}

const getRenewalPrefix = (run: string): string => `${getRunPrefix(run)}renewals/`;

/**
 * Signs every schedule with the configuration of an apply. The new bundles are stored with the run until it ends, so that
 * they take effect even if the client is killed, but not if the apply is refused.
 *
 * @returns a warning for each schedule that cannot be renewed
 */
export async function prepareRenewals(author: ScheduleAuthor, run: string): Promise<readonly Diagnostic[]> {
  const { objects } = author.storage;
  const { result: schedules = [], diagnostics } = await collectDiagnostics(() => readSchedules(objects));
  const warnings = diagnostics.map((problem) => notRenewedWarning("The schedules were", problem));
  for (const current of schedules) {
    const { diagnostics: problems } = await collectDiagnostics(async () => {
      const renewal: Renewal = { ...(await signSchedule(author, current)), replaces: current.digest };
      await objects.write(getRenewalPrefix(run) + current.name, JSON.stringify(renewal));
    });
    warnings.push(...problems.map((one) => notRenewedWarning(`The schedule "${current.name}" was`, one)));
  }
  return warnings;
}

/**
 * Records the end of an apply, and renews the schedules if a stage has run. It can be repeated safely.
 * @throws BackendError
 */
export async function finishApply(objects: ObjectStore, run: string): Promise<void> {
  const keys = await objects.list(getRenewalPrefix(run));
  const hasStarted = keys.length > 0 && (await objects.list(`${getRunPrefix(run)}checkpoints/`)).length > 0;
  for (const key of hasStarted ? keys : []) {
    const stored = await objects.read(key);
    if (stored === undefined) continue;
    const { schedule, archive, replaces }: Renewal = JSON.parse(stored.text);
    const store = new CheckStore(objects, schedule.name);
    // A schedule that has been deleted or replaced in the meantime must not return.
    if ((await store.read("schedule"))?.digest !== replaces) continue;
    const afterApply = (await readApplyMarker(objects))?.run === run ? run : schedule.afterApply;
    await store.replaceSchedule({ ...schedule, afterApply }, archive);
  }
  await objects.remove(keys);
  await markApplyEnd(objects, run);
}

const notRenewedWarning = (subject: string, { detail }: Diagnostic): Diagnostic =>
  warningDiagnostic(
    "schedule-not-renewed",
    "Failed to renew a schedule",
    `${subject} not renewed, so the drift checks still use the previous configuration. ${detail}\n\nThe apply was not affected. To renew a schedule, run "conn3x schedules set" again.`,
  );

/** @module Signs the bundle of a schedule. */

import { version } from "../../core/index.ts";
import type { Project } from "../../engine/index.ts";
import { defaultParallelism } from "../../engine/run-options.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { createRunAttribution } from "../../host/ssh/index.ts";
import { isExecutionForbidden } from "../../platform/process/start.ts";
import type { Schedule, ScheduleSettings } from "../check/check-store.ts";
import { isApplyRunning, readApplyMarker } from "../run/apply-marker.ts";
import type { FleetRunRequest, HistoryPolicy } from "../run/run-request.ts";
import { readRunOnceHosts } from "../shards/read-run-once-hosts.ts";
import { loadFleetLayout, prepareShards } from "../shards/select-shards.ts";
import { ShardCommandError } from "../shards/shard-session.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { rethrowTrustError } from "../temporal/rethrow-trust-error.ts";
import { signStandingApproval } from "../trust/approval.ts";
import { createBundle } from "../trust/bundle.ts";
import { loadSigner } from "../trust/signer.ts";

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
 * Signs a bundle that permits only the drift checks of one schedule in one workspace. If the project is that of a
 * procedure, the bundle permits the runs of that procedure instead, and the same key approves them.
 * @throws BackendError or ShardCommandError
 */
export async function signSchedule(
  { storage, project, signingKey, history }: ScheduleAuthor,
  { name, timing, selection, surveysHosts, queue, created }: ScheduleSettings,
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
  const { procedure } = project.configuration;
  // Each run replaces the ID, the time and the shards.
  const request: FleetRunRequest = {
    ...createRunAttribution(),
    ...{ workspace: storage.workspace, schedule: name, selection },
    ...(procedure === undefined
      ? { operation: "plan", mode: "refresh-only", isDriftCheck: true }
      : { operation: "apply", mode: "normal", procedure, history }),
    ...(surveysHosts && { survey: { workspace: storage.workspace, include: [], exclude: [] } }),
    ...{ refresh: true, replace: [], lockTimeout: 0, parallelism: defaultParallelism },
    ...{ planTime: signed, shards: [] },
    runOnceHosts: await readRunOnceHosts(storage, project, () => layout.hosts.loaded),
  };
  const { bundle, digest, archive } = await createBundle({ project, request, version, signer }).catch(
    rethrowTrustError,
  );
  const apply = await readApplyMarker(storage.objects);
  const schedule: Schedule = {
    ...{ name, timing, selection, surveysHosts, queue, created, bundle, digest, signed, history },
    user: request.user,
    hosts: selected
      .filter((host) => layout.hosts.procedureHosts?.has(host) ?? true)
      .map((host) => [host, layout.placements.get(host)!.zone]),
    rootZone: layout.rootZone,
    // The configuration of a running apply may be newer than this one.
    afterApply: isApplyRunning(apply) ? undefined : apply?.run,
  };
  if (procedure === undefined) return { schedule, archive };
  const approval = await signStandingApproval(signer, storage.workspace, digest).catch(rethrowTrustError);
  return { schedule: { ...schedule, procedure: { name: procedure, approval } }, archive };
}

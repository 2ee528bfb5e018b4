/** @module Implements the activities of a run for a worker, or for the CLI with `-local`. */

import { setMaxListeners } from "node:events";
import { createProvider } from "../../core/index.ts";
import { listSecretVariableStrings, planHasChanges } from "../../engine/index.ts";
import { createSessionPool, type SessionPoolOptions, sharePoolOptions } from "../../host/ssh/index.ts";
import type { ShardLease } from "../storage/fleet-storage.ts";
import type { ActivityConnections, ActivityContext } from "./activity-context.ts";
import { runApplyStage } from "./apply-stage-activity.ts";
import { runCombinePlans } from "./combine-plans-activity.ts";
import { runPlanShard } from "./plan-shard-activity.ts";
import type { RunActivities } from "./protocol.ts";
import { RunRecords } from "./run-records.ts";

export interface RunActivityOptions extends Omit<ActivityContext, "records" | "connect" | "runCache"> {
  /** The options for the SSH sessions. Each activity opens and closes its own sessions. */
  readonly poolOptions: SessionPoolOptions;
  /** Abandons the running operations. */
  readonly forceSignal?: AbortSignal | undefined;
  /** Replaces the SSH sessions and the provider, for tests and benchmarks with simulated hosts. */
  readonly connect?: ActivityContext["connect"] | undefined;
}

interface WorkerActivities extends RunActivities {
  /** Checks whether the plan with this digest has a change in one shard or, by default, in any shard. */
  hasChanges(plan: string, shard?: string): Promise<boolean>;
}

export function createActivityContext(options: RunActivityOptions): ActivityContext {
  const { storage, request, project } = options;
  // Every running activity listens to the signals.
  for (const signal of [options.signal, options.forceSignal])
    if (signal !== undefined) setMaxListeners(0, signal);
  const poolOptions = sharePoolOptions(options.poolOptions);
  return {
    ...options,
    runCache: new Map(),
    records: new RunRecords(storage.objects, request.id, project.configuration),
    connect: options.connect ?? ((lease) => connect({ ...options, poolOptions }, lease)),
  };
}

/** Creates the activities of one run. Between calls, they keep only the evaluated hosts in memory. */
export function createRunActivities(options: RunActivityOptions): WorkerActivities {
  const { storage, request } = options;
  const context = createActivityContext(options);
  return {
    planShard: ({ shard, round }) => runPlanShard(context, shard, round),
    combinePlans: ({ round }) => runCombinePlans(context, round),
    applyStage: ({ shard, stage, approval, isCancelled }) =>
      runApplyStage(
        isCancelled ? { ...context, signal: AbortSignal.abort() } : context,
        shard,
        stage,
        approval,
      ),
    async hasChanges(digest, shard) {
      const { records } = context;
      for (const [id, { plan }] of (await records.readPlan(digest)).shards)
        if ((shard ?? id) === id && planHasChanges((await records.readBlob(plan)).plan!)) return true;
      return false;
    },
    async releaseShard({ shard }) {
      await storage.releaseReservations(request.id, shard);
    },
  };
}

function connect(
  { poolOptions, forceSignal, request, project, storage }: RunActivityOptions,
  lease: ShardLease | undefined,
): ActivityConnections {
  const sessions = createSessionPool({
    ...poolOptions,
    project: `${storage.name} ${storage.workspace}`,
    attribution: { id: request.id, user: request.user },
    fence: lease && { scope: lease.scope, token: lease.token, lost: lease.lost },
  });
  for (const text of sessions.conceal
    ? listSecretVariableStrings(project.configuration, project.variables)
    : [])
    sessions.conceal!(text);
  const createShardProvider = () => createProvider({ sessions, unmasking: "unsupported" });
  const provider = createShardProvider();
  const abandon = (): void => {
    provider.stop();
    void sessions.close();
  };
  forceSignal?.addEventListener("abort", abandon);
  return {
    provider,
    sessions,
    cleanup: { createProvider: createShardProvider, signal: forceSignal },
    async close() {
      forceSignal?.removeEventListener("abort", abandon);
      await provider.close();
      await sessions.close();
    },
  };
}

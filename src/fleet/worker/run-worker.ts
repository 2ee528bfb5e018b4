/** @module Runs a worker, which serves the workflows of all runs and the activities of its zones. */
import { hostname } from "node:os";
import { version } from "../../core/index.ts";
import { readTrustedAuthorities } from "../../platform/http/system-authorities.ts";
import { createTemporalError } from "../temporal/temporal-client.ts";
import type { TemporalSettings } from "../temporal/temporal-settings.ts";
import { getZoneQueue, workflowQueue } from "../temporal/workflow-contract.ts";
import { type ActivityServices, executeActivity, heartbeatIntervalMs } from "./execute-activity.ts";
import type { WorkerLibrary } from "./load-worker-package.ts";
import { type ActivityCall, type ActivityName, sharedActivities } from "./process-messages.ts";
import type { ProcessPool } from "./process-pool.ts";
import { startStatusServer } from "./status-server.ts";
import { type WorkerLog, workerStartedMessage } from "./worker-log.ts";
import { WorkerMetrics } from "./worker-metrics.ts";

export interface WorkerOptions {
  readonly library: WorkerLibrary;
  readonly temporal: TemporalSettings;
  readonly zones: readonly string[];
  /** The maximum number of concurrent activities in all zones together. */
  readonly concurrency: number;
  readonly pool: Pick<ProcessPool, "execute" | "close" | "size">;
  /** The address of the health and metrics endpoints, as `HOST:PORT`. */
  readonly listen?: string | undefined;
  /** Returns further lines for `/metrics`. It must not reject. */
  readonly readFleetMetrics?: () => Promise<readonly string[]>;
  readonly log: WorkerLog;
  /** Makes the worker finish its running activities and stop. */
  readonly signal: AbortSignal;
}

type Connection = Awaited<ReturnType<WorkerLibrary["NativeConnection"]["connect"]>>;
type SdkWorker = Awaited<ReturnType<WorkerLibrary["Worker"]["create"]>>;

const zoneActivities: readonly ActivityName[] = [
  "planShard",
  "combinePlans",
  "verifyApproval",
  "applyStage",
  "releaseShard",
  "finishRun",
  "checkShard",
  "combineChecks",
];

/**
 * Runs a worker until its signal is aborted. Once started, it reconnects to Temporal by itself.
 * @throws BackendError if Temporal is unavailable at the start or rejects the worker, or if `listen` cannot be used
 */
export async function runWorker(options: WorkerOptions): Promise<void> {
  const { library, temporal, zones, concurrency, pool, listen, log, signal } = options;
  const fail = (error: unknown): never => {
    throw createTemporalError(temporal, error);
  };
  const metrics = new WorkerMetrics(zones);
  const identity = `${process.pid}@${hostname()}`;
  const given = temporal.connection.tls;
  const tls = given && {
    ...given,
    serverRootCACertificate: given.serverRootCACertificate ?? readTrustedAuthorities(),
  };
  const connection = await library.NativeConnection.connect({ ...temporal.connection, tls }).catch(fail);
  const status =
    listen === undefined
      ? undefined
      : await startStatusServer(listen, {
          checkHealth: async () => (signal.aborted ? "stopping" : checkConnection(connection)),
          formatMetrics: async () =>
            [
              ...((await options.readFleetMetrics?.()) ?? []),
              metrics.format({ concurrency, processes: pool.size }),
            ].join("\n"),
        });
  try {
    const workers = await createSdkWorkers(connection, options, {
      library,
      pool,
      metrics,
      log,
      identity,
    }).catch(fail);
    const {
      namespace,
      connection: { address },
    } = temporal;
    log("info", workerStartedMessage, {
      version,
      identity,
      zones,
      concurrency,
      address,
      namespace,
      port: status?.port,
    });
    await runUntilAborted(workers, signal).catch(fail);
    await connection.close();
  } finally {
    await pool.close();
    status?.close();
  }
  log("info", "Worker stopped");
}

/** `executeActivity` logs a failed activity with its details, and the queues of zones have no workflows by design. */
const ignoredSdkMessages = /^(Activity failed|No workflows registered)/;

/** Passes the SDK's warnings to the log, and disables its signal handlers. Call it once, before {@link runWorker}. */
export function configureSdk({ Runtime }: WorkerLibrary, log: WorkerLog): void {
  const forward = (level: "warning" | "error") => (message: string, fields?: Record<string, unknown>) => {
    if (!ignoredSdkMessages.test(message))
      log(level, message, { source: "temporal", detail: fields?.error?.toString() });
  };
  const ignore = (): void => {};
  const methods = {
    trace: ignore,
    debug: ignore,
    info: ignore,
    warn: forward("warning"),
    error: forward("error"),
  };
  Runtime.install({
    shutdownSignals: [],
    logger: {
      ...methods,
      log: (level, ...entry) => methods[level.toLowerCase() as Lowercase<typeof level>](...entry),
    },
    telemetryOptions: { logging: { filter: { core: "WARN", other: "ERROR" }, forward: {} } },
  });
}

async function createSdkWorkers(
  connection: Connection,
  { library, temporal, zones, concurrency }: WorkerOptions,
  services: ActivityServices,
): Promise<readonly SdkWorker[]> {
  const bindActivities = (names: readonly ActivityName[], zone: string) =>
    Object.fromEntries(
      names.map((name) => [
        name,
        (task: ActivityCall["task"]) => executeActivity({ name, task }, zone, services),
      ]),
    );
  const common = {
    connection,
    namespace: temporal.namespace,
    identity: services.identity,
    // A cancellation reaches an activity in the response to its heartbeat.
    maxHeartbeatThrottleInterval: heartbeatIntervalMs,
    shutdownGraceTime: "20 days",
  } as const;
  const workers = [
    await library.Worker.create({
      ...common,
      taskQueue: workflowQueue,
      workflowBundle: { codePath: library.workflowPath },
      // See `buildWorkflow` in scripts/bundle-fleet.mjs.
      reuseV8Context: false,
      workflowThreadPoolSize: 1,
      maxCachedWorkflows: 10,
      maxConcurrentWorkflowTaskExecutions: 4,
      stickyQueueScheduleToStartTimeout: "2 seconds",
      activities: bindActivities(sharedActivities, ""),
      maxConcurrentActivityTaskExecutions: 1,
    }),
  ];
  for (const zone of zones)
    workers.push(
      await library.Worker.create({
        ...common,
        taskQueue: getZoneQueue(zone),
        activities: bindActivities(zoneActivities, zone),
        maxConcurrentActivityTaskExecutions: concurrency,
      }),
    );
  return workers;
}

/** Runs the SDK's workers, and stops all of them if one fails. */
async function runUntilAborted(workers: readonly SdkWorker[], signal: AbortSignal): Promise<void> {
  const stop = (): void => {
    for (const worker of workers) if (worker.getState() === "RUNNING") worker.shutdown();
  };
  const running = workers.map((worker) => worker.run().finally(stop));
  if (signal.aborted) stop();
  signal.addEventListener("abort", stop);
  await Promise.allSettled(running);
  await Promise.all(running);
}

const checkConnection = (connection: Connection): Promise<string> =>
  connection
    .withDeadline(Date.now() + 2000, () => connection.workflowService.getSystemInfo({}))
    .then(
      () => "ok",
      () => "Temporal is unreachable",
    );

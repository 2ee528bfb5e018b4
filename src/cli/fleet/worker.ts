/** @module Implements `conn3x worker`. */
import { randomUUID } from "node:crypto";
import { accessSync, constants } from "node:fs";
import { join, resolve } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import {
  BackendError,
  configureSdk,
  createWorkerLog,
  defaultZone,
  loadWorkerPackage,
  logDiagnostic,
  ProcessPool,
  readTemporalSettings,
  readWebhookUrl,
  requireEncryption,
  runWorker,
  startRunProcess,
  type WorkerLog,
} from "../../fleet/index.ts";
import { keepHeapSmallWhileWaiting } from "../../platform/v8/flags.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import {
  type ConfigurationWithVariables,
  readConfigurationWithOptionalSecrets,
} from "../configuration/configuration.ts";
import { openDirectoryStorage } from "./fleet-directory.ts";
import { FleetMetricsReader } from "./fleet-metrics-reader.ts";
import type { WorkerOption } from "./worker-options.ts";

export async function runWorkerCommand(context: CommandContext<WorkerOption>): Promise<ExitCode> {
  const { options, terminal } = context;
  if (options.flag("child-process") && process.send !== undefined)
    return (await import("./serve-activities.ts")).serveActivities(context);
  keepHeapSmallWhileWaiting();
  const log = createWorkerLog(terminal.json);
  const problem = checkAllowedSigners(options.value("allowed-signers")) ?? (await serve(context, log));
  if (problem === undefined) return 0;
  logDiagnostic(log, problem);
  terminal.report([problem]);
  // The SDK's threads keep the process alive after a failed start.
  setTimeout(() => process.exit(1), 1000).unref();
  return 1;
}

/** Runs the worker, and returns the error that has prevented or ended its work. */
async function serve(context: CommandContext<WorkerOption>, log: WorkerLog): Promise<Diagnostic | undefined> {
  const { options } = context;
  const zones = [...new Set(options.list("zone").length > 0 ? options.list("zone") : [defaultZone])];
  const concurrency = Number(options.value("concurrency") ?? 1);
  const settings = {
    zones,
    allowedSigners: resolve(options.value("allowed-signers")!),
    requireSecondApprover: options.flag("require-second-approver"),
    lists: options.lists,
  };
  const flags = (["no-exec", "v"] as const).filter((name) => options.flag(name)).map((name) => `-${name}`);
  const args = [join(__dirname, "conn3x.cjs"), "worker", "-child-process", ...flags];
  try {
    const library = loadWorkerPackage(__dirname);
    const directory = await readConfigurationWithOptionalSecrets(options);
    const temporal = await checkDirectory(context, directory);
    readWebhookUrl(process.env);
    configureSdk(library, log);
    const pool = new ProcessPool(concurrency, (run) => startRunProcess(run, { args, settings, log }));
    const listen = options.value("listen");
    const metrics = new FleetMetricsReader(context, directory, log);
    const services = { pool, log, readFleetMetrics: () => metrics.read(), signal: listenForStop(log) };
    await runWorker({ library, temporal, zones, concurrency, listen, ...services }).finally(() =>
      metrics.close(),
    );
    return undefined;
  } catch (error) {
    if (error instanceof BackendError) return error.diagnostic;
    throw error;
  }
}

/** Checks that the backend is usable, so that a misconfigured worker never accepts work. Returns the Temporal settings. */
async function checkDirectory(
  { options, engine }: CommandContext<WorkerOption>,
  directory: ConfigurationWithVariables,
) {
  const temporal = readTemporalSettings(directory.configuration, process.env);
  const storage = await openDirectoryStorage(directory, engine.workspace());
  // Unlike a read of a missing object, a write needs the encryption key.
  const key = `worker-checks/${randomUUID()}`;
  try {
    if (!options.flag("allow-unencrypted-state")) requireEncryption(directory.configuration);
    await storage.objects.write(key, "");
    await storage.objects.remove([key]);
  } finally {
    await storage.close();
  }
  return temporal;
}

function checkAllowedSigners(path: string | undefined): Diagnostic | undefined {
  if (path === undefined)
    return errorDiagnostic(
      "missing-allowed-signers",
      "Missing -allowed-signers option",
      'A worker executes only runs that are signed by a trusted SSH key. Pass a file with lines such as "alice@example.com ssh-ed25519 AAAA...".',
    );
  try {
    accessSync(path, constants.R_OK);
    return undefined;
  } catch (error) {
    return errorDiagnostic(
      "missing-allowed-signers",
      "Failed to read allowed signers",
      `-allowed-signers=${path}: ${systemErrorSentence(error)}`,
    );
  }
}

/** Returns a signal that the first SIGTERM or SIGINT aborts. The second one ends the process. */
function listenForStop(log: WorkerLog): AbortSignal {
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"])
    process.on(signal, () => {
      if (stop.signal.aborted) {
        log("warning", "Worker stopped without finishing its activities", { signal });
        process.exit(1);
      }
      log("info", "Worker is finishing its activities", { signal });
      stop.abort();
    });
  return stop.signal;
}

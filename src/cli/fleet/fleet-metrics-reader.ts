/** @module Reads the results of the scheduled checks in all workspaces, for the metrics of a worker. */
import { setTimeout as delay } from "node:timers/promises";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import {
  BackendError,
  type CheckStatus,
  type FleetStorage,
  formatFleetMetrics,
  listScheduleNames,
  logDiagnostic,
  readFleetStatus,
  type WorkerLog,
  type WorkspaceStatuses,
} from "../../fleet/index.ts";
import type { CommandContext } from "../command.ts";
import type { ConfigurationWithVariables } from "../configuration/configuration.ts";
import { createBackendRequest } from "../engine-requests.ts";
import { openDirectoryStorage, throwFirstError } from "./fleet-directory.ts";

/** The time in milliseconds for which a result is reused, because the endpoint has no authentication. */
const cacheTime = 5000;

/** The time in milliseconds after which a request is answered without the backend. Prometheus waits for 10 seconds. */
const timeLimit = 8000;

export class FleetMetricsReader {
  readonly #context: CommandContext;
  readonly #directory: ConfigurationWithVariables;
  readonly #log: WorkerLog;
  /** The storages stay open, because deriving their encryption keys is slow. */
  readonly #storages = new Map<string, FleetStorage>();
  #reading: Promise<WorkspaceStatuses> | undefined;

  constructor(context: CommandContext, directory: ConfigurationWithVariables, log: WorkerLog) {
    this.#context = context;
    this.#directory = directory;
    this.#log = log;
  }

  /** Returns the lines of the metrics. It never rejects. */
  async read(): Promise<readonly string[]> {
    this.#reading ??= this.#readWorkspaces()
      .catch((error: unknown) => this.#report(error))
      .finally(() => setTimeout(() => (this.#reading = undefined), cacheTime).unref());
    const statuses = await Promise.race([this.#reading, delay(timeLimit, undefined, { ref: false })]);
    return formatFleetMetrics(statuses, Date.now());
  }

  /** Closes the storage of one workspace, or by default those of all workspaces. */
  async close(workspace?: string): Promise<void> {
    const closing = [...this.#storages].filter(([name]) => name === (workspace ?? name));
    for (const [name] of closing) this.#storages.delete(name);
    await Promise.allSettled(closing.map(([, storage]) => storage.close()));
  }

  async #readWorkspaces(): Promise<WorkspaceStatuses> {
    const { configuration, variables } = this.#directory;
    const { names = [], problem } = await this.#context.engine.listWorkspaces({
      ...createBackendRequest(this.#context),
      loadConfiguration: async () => configuration,
      loadVariables: () => ({ inputs: variables, diagnostics: [], incomplete: false }),
      lockTimeout: 0,
    });
    throwFirstError(problem === undefined ? [] : [problem]);
    const statuses = new Map<string, readonly CheckStatus[] | undefined>();
    for (const name of names)
      statuses.set(
        name,
        await this.#readWorkspace(name).catch((error: unknown) => this.#report(error, name)),
      );
    return statuses;
  }

  async #readWorkspace(name: string): Promise<readonly CheckStatus[]> {
    const storage = this.#storages.get(name) ?? (await this.#open(name));
    return (await listScheduleNames(storage.objects)).length > 0 ? readFleetStatus(storage) : [];
  }

  /** Logs an error, and closes the connections of its workspace, or all of them, so that the next request opens new ones. */
  async #report(error: unknown, workspace?: string): Promise<undefined> {
    const problem = error instanceof BackendError ? error.diagnostic : internalErrorDiagnostic(error);
    logDiagnostic(this.#log, problem, { source: "metrics", workspace });
    await this.close(workspace);
  }

  async #open(workspace: string): Promise<FleetStorage> {
    // The encryption block can refer to terraform.workspace. Child processes get their own value of this variable.
    process.env.TF_WORKSPACE = workspace;
    const storage = await openDirectoryStorage(this.#directory, workspace);
    this.#storages.set(workspace, storage);
    return storage;
  }
}

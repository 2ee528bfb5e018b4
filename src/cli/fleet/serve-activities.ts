/** @module The child process of a worker. It verifies and loads the bundle of one run, and executes its activities. */

import { randomUUID } from "node:crypto";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { type HistoryStore, openHistory } from "../../engine/history/index.ts";
import {
  type ActivityCall,
  type ActivityOutcome,
  type Approval,
  BackendError,
  createActivityContext,
  createCheckActivities,
  createRunActivities,
  type FleetStorage,
  finishApply,
  finishCheck,
  getFailureKey,
  type MessageToProcess,
  type MessageToWorker,
  type OpenedBundle,
  openBundle,
  type PlainDiagnostic,
  type RunActivityOptions,
  type RunEvent,
  type RunStatus,
  readWebhookUrl,
  recordAcceptance,
  recordRun,
  reportRun,
  requireAcceptance,
  type ShardFailures,
  startScheduledRun,
  storeCheckFailure,
  TrustError,
  verifyApproval,
  verifyCheck,
  type ZoneCheckActivities,
} from "../../fleet/index.ts";
import { confineFiles, grantAccess } from "../../platform/files/file-access-boundary.ts";
import type { CommandContext } from "../command.ts";
import type { ParsedOptions } from "../command-line/option.ts";
import type { HostConnectionOption } from "../command-line/shared-options.ts";
import { loadBundledProject, selectBundledProcedure } from "../configuration/bundled-project.ts";
import { readConfigurationWithOptionalSecrets } from "../configuration/configuration.ts";
import { createWarningHandler, preparePoolOptions } from "../ssh-sessions.ts";
import { openDirectoryStorage, throwFirstError } from "./fleet-directory.ts";
import type { WorkerOption } from "./worker-options.ts";

type StartMessage = Extract<MessageToProcess, { readonly kind: "start" }>;

/** Serves the parent's messages, and ends the process when the parent disconnects. */
export function serveActivities(context: CommandContext<WorkerOption>): Promise<never> {
  // A service manager may signal every process of the worker. The parent decides when its activities end.
  for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => {});
  process.on("disconnect", () => process.exit(0));
  let executor: RunExecutor;
  process.on("message", async (message: MessageToProcess) => {
    if (message.kind === "start") executor = new RunExecutor(context, message);
    else if (message.kind === "cancel") executor.cancel();
    else send({ kind: "outcome", id: message.id, outcome: await executor.execute(message.call) });
  });
  return new Promise(() => {});
}

const send = (message: MessageToWorker): void => void process.send?.(message, () => {});

const warn = (warning: Diagnostic): void => send({ kind: "diagnostic", diagnostic: toPlain(warning) });

const unexpectedActivityError = (name: string): TrustError =>
  new TrustError(
    "bundle-of-another-run",
    "Bundle belongs to another run",
    `The activity ${name} is not part of this type of run. Check who can start workflows in Temporal.`,
  );

/** The errors of the backend that are due to the worker's settings, so that another attempt cannot succeed. */
const settingsErrorCodes = new Set([
  "missing-variable-value",
  "invalid-encryption-settings",
  "state-encrypted",
  "state-decryption-failed",
  "unencrypted-data-refused",
]);

class RunExecutor {
  readonly #context: CommandContext<WorkerOption>;
  readonly #start: StartMessage;
  readonly #cancellation = new AbortController();
  /** Is opened first, because it needs the worker's directory. */
  readonly #storage: Promise<FleetStorage>;
  #bundle: Promise<OpenedBundle> | undefined;
  /** Like the storage, it is located before the process changes to the bundle's directory. */
  readonly #history: Promise<HistoryStore>;
  #options: Promise<RunActivityOptions> | undefined;
  #activities: ReturnType<typeof createRunActivities> | undefined;
  #checkActivities: ZoneCheckActivities | undefined;

  constructor(context: CommandContext<WorkerOption>, start: StartMessage) {
    this.#context = context;
    this.#start = start;
    grantAccess(start.directory, "write", "directory");
    const directory = readConfigurationWithOptionalSecrets(start.settings);
    this.#storage = directory.then((read) => openDirectoryStorage(read, start.run.workspace));
    this.#history = directory.then((read) =>
      openHistory({ project: { ...read, statePath: undefined }, engine: context.engine, settings: {} }),
    );
    // Each activity reports these errors.
    for (const opening of [this.#storage, this.#history]) opening.catch(() => {});
  }

  cancel(): void {
    this.#cancellation.abort();
  }

  async execute(call: ActivityCall): Promise<ActivityOutcome> {
    try {
      const isCheck = this.#start.run.schedule !== undefined;
      return { result: (await (isCheck ? this.#dispatchCheck(call) : this.#dispatch(call))) ?? null };
    } catch (error) {
      const { diagnostic, isPermanent } = classifyError(error);
      const problem = toPlain(diagnostic);
      const key = await this.#storeProblem(problem, call);
      return { problem, isPermanent, ...(key !== undefined && { key }) };
    }
  }

  async #dispatch({ name, task }: ActivityCall): Promise<unknown> {
    const { run, settings, directory } = this.#start;
    const { allowedSigners, requireSecondApprover } = settings;
    const storage = await this.#storage;
    // This request is not signed, so it must not end the reservations of a state command, whose ID has another form.
    if (name === "releaseReservation")
      return void (/^[\da-f]{12}$/.test(run.id) && (await storage.releaseReservations(run.id, task.shard)));
    if (name === "reportRun") {
      const url = readWebhookUrl(process.env);
      return (
        url && reportRun(url, storage.objects, run, (task as unknown as { readonly event: RunEvent }).event)
      );
    }
    this.#bundle ??= openBundle({ objects: storage.objects, run, allowedSigners, directory });
    const bundle = await this.#bundle;
    // Releasing needs no configuration, so a worker that has not seen the run does not compile it.
    if (name === "releaseShard") return void (await storage.releaseReservations(run.id, task.shard));
    const load = () => (this.#options ??= this.#load(bundle, storage));
    const loadActivities = () =>
      load().then((options) => (this.#activities ??= createRunActivities(options)));
    const { approval, result } = task as unknown as { readonly approval: Approval } & Pick<
      RunStatus,
      "result"
    >;
    if (name === "verifyApproval" || name === "applyStage" || name === "finishRun") {
      // An apply without changes only saves the state. Each stage checks that again for the plan that it executes.
      const requiresSecondPerson = async () =>
        requireSecondApprover && (await loadActivities()).hasChanges(approval.plan, task.shard);
      const { author, standingApproval } = bundle;
      await verifyApproval({ approval, run, allowedSigners, author, standingApproval, requiresSecondPerson });
    }
    if (name === "verifyApproval")
      return recordAcceptance(storage.objects, bundle.request, approval, settings.zones);
    if (name === "applyStage") await requireAcceptance(storage.objects, bundle.request, approval);
    if (name === "finishRun") {
      await finishApply(storage.objects, bundle.request, result);
      return recordRun(createActivityContext(await load()), await this.#history, approval.plan, result);
    }
    if (name === "startCheck" || name === "finishCheck" || name === "checkShard" || name === "combineChecks")
      throw unexpectedActivityError(name);
    return (await loadActivities())[name](task as never);
  }

  /** Executes an activity of a scheduled check. This process never applies a change. */
  async #dispatchCheck({ name, task }: ActivityCall): Promise<unknown> {
    const { run, settings, directory } = this.#start;
    const storage = await this.#storage;
    if (name === "startCheck")
      return startScheduledRun({ storage, webhook: readWebhookUrl(process.env) }, task);
    if (name === "finishCheck") {
      const recipients = {
        storage,
        history: await this.#history,
        webhook: readWebhookUrl(process.env),
        warn,
      };
      return finishCheck(recipients, run, (task as unknown as { readonly failures: ShardFailures }).failures);
    }
    if (name !== "checkShard" && name !== "combineChecks") throw unexpectedActivityError(name);
    const extract = await verifyCheck(storage, run, settings.allowedSigners);
    this.#options ??= extract(directory).then((bundle) => this.#load(bundle, storage));
    const options = await this.#options;
    this.#checkActivities ??= createCheckActivities(options);
    return this.#checkActivities[name](task as never);
  }

  async #load(bundle: OpenedBundle, storage: FleetStorage): Promise<RunActivityOptions> {
    const { options, terminal, engine } = this.#context;
    const { settings, directory } = this.#start;
    await this.#history.catch(() => {});
    process.chdir(bundle.configurationDirectory);
    if (options.flag("no-exec")) {
      confineFiles({ isUntrusted: false, writesInCheckout: false });
      grantAccess(directory, "write", "directory");
    }
    const root = await loadBundledProject(
      bundle.variables,
      process.env,
      options.flag("no-exec") ? "the worker runs with -no-exec" : undefined,
    );
    throwFirstError(root.diagnostics, TrustError);
    const { procedure } = bundle.request;
    const { project, diagnostics } =
      procedure === undefined ? root : await selectBundledProcedure(root.project, procedure);
    throwFirstError(diagnostics, TrustError);
    const report = (warnings: readonly Diagnostic[]): void => {
      for (const warning of warnings) warn(warning);
    };
    const connectionOptions: ParsedOptions<HostConnectionOption> = {
      ...options,
      flag: (name) => name !== "ask-become-pass" && options.flag(name),
      value: () => undefined,
    };
    const prepared = await preparePoolOptions(
      { options: connectionOptions, terminal, engine },
      project,
      report,
    );
    if ("problem" in prepared) throwFirstError([prepared.problem], TrustError);
    return {
      project,
      request: bundle.request,
      storage,
      zones: settings.zones,
      poolOptions: { ...createWarningHandler(report), ...("pool" in prepared && prepared.pool) },
      signal: this.#cancellation.signal,
    };
  }

  /** Stores a problem for the client, and returns its key. Returns undefined if the backend is unavailable. */
  async #storeProblem(problem: PlainDiagnostic, { name, task }: ActivityCall): Promise<string | undefined> {
    const key = getFailureKey(this.#start.run.id, randomUUID());
    try {
      if (task.run.schedule !== undefined) {
        // An abandoned attempt must not replace the summary of its successor.
        if (name !== "finishCheck" && !this.#cancellation.signal.aborted)
          await storeCheckFailure(await this.#storage, task, problem);
        return undefined;
      }
      await (await this.#storage).objects.write(key, JSON.stringify(problem));
      return key;
    } catch {
      return undefined;
    }
  }
}

/** A failure of the backend or of this machine may not recur on another attempt or another worker. */
function classifyError(error: unknown): { readonly diagnostic: Diagnostic; readonly isPermanent: boolean } {
  if (error instanceof BackendError)
    return { diagnostic: error.diagnostic, isPermanent: settingsErrorCodes.has(error.diagnostic.code) };
  if (error instanceof TrustError) return { diagnostic: error.diagnostic, isPermanent: true };
  const { syscall } = Object(error) as NodeJS.ErrnoException;
  if (syscall === undefined) return { diagnostic: internalErrorDiagnostic(error), isPermanent: true };
  const detail = `The system call ${syscall} failed on the worker: ${systemErrorSentence(error)}`;
  return { diagnostic: errorDiagnostic("worker-failed", "Worker failed", detail), isPermanent: false };
}

const toPlain = ({ severity, code, summary, detail }: Diagnostic): PlainDiagnostic => ({
  severity,
  code,
  summary,
  detail,
});

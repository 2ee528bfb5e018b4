/**
 * @module The interface that the embedded engine and the external engines (OpenTofu and Terraform) implement.
 */

import type { Configuration } from "../compiler/index.ts";
import type { Provider, StepOutputListener } from "../core/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { SessionPool, SessionPoolOptions } from "../host/ssh/index.ts";
import type { UnmanagedCheckRequest } from "../survey/report/host-findings.ts";
import type { RunAwaitingApply } from "./embedded/run.ts";
import type { VariableCollector } from "./encryption/static-scope.ts";
import type { VariableInput } from "./evaluate/variables/input-value.ts";
import type { EventSink } from "./event.ts";
import type { ExpressionConsole } from "./inspect/console.ts";
import type { ProcedureMaintenanceStore } from "./maintenance/procedure-maintenance.ts";
import type { Plan, StreamedResourceChanges } from "./plan.ts";
import type { SavedPlanVariables } from "./saved/ephemeral-inputs.ts";
import type { RunFilterOptions } from "./select/selection-options.ts";
import type { MigratedState } from "./state/backend/init-backend.ts";
import type { WorkspaceSelectionMode, WorkspaceSelectionResult } from "./state/backend/workspace-changes.ts";
import type { WorkspaceList } from "./state/backend/workspace-operations.ts";
import type { StateMove } from "./state/instance-edits.ts";
import type { DiscardJournalResult } from "./state/journal/discard-journal.ts";
import type { ReadStateWithoutLockResult } from "./state/read-without-lock.ts";

/**
 * Plans and applies a configuration, and manages its state.
 *
 * Problems with the configuration, the state or a host are returned as diagnostics. A rejected promise always indicates
 * a bug.
 */
export interface Engine {
  /** The value of `-engine` that selects this engine: `embedded`, or the name or path of a program. */
  readonly name: string;
  /** The command-line options that select this engine, for inclusion in follow-up commands suggested to the user. */
  readonly selectingOptions: readonly string[];
  readonly capabilities: EngineCapabilities;

  /** Returns the name of the workspace that the engine uses in the current directory. */
  workspace(): string;
  /**
   * Returns a stable ID for the project's state, or undefined if it cannot be determined. The ID is used to recognize
   * processes that an earlier run of the same project left behind on a host.
   */
  projectId(project: Project): Promise<string | undefined>;
  /**
   * Registers sensitive values for redaction. External engines need this because they do not tell the provider which
   * values are sensitive. Call it before contacting a host.
   */
  registerSecrets(project: Pick<Project, "configuration" | "variables">): Promise<void>;

  /** Prepares the current directory and the state backend. */
  init(request: InitRequest): Promise<InitResult>;
  /** Validates the configuration. Errors already reported while compiling it or loading variables are not repeated. */
  validate(request: ValidateRequest): Promise<readonly Diagnostic[]>;
  /**
   * Creates a plan and returns a run object that can apply it. The caller must close the run, because it may hold the
   * state lock.
   */
  startRun(request: RunRequest): Promise<RunAwaitingApply>;
  /** Opens a plan that {@link RunAwaitingApply.save} wrote. */
  openPlanFile(
    path: string,
    source: StateLocationOptions,
  ): Promise<PlanFile | { readonly problem: Diagnostic }>;
  /**
   * Reads a plan of OpenTofu or Terraform, either from a plan file or from the output of `show -json`. It does not
   * change the state or contact a host.
   */
  inspectPlan(request: PlanInspectionRequest): Promise<PlanInspectionResult>;
  /** Detects drift by comparing the hosts with the last applied values. It does not lock or modify the state. */
  detectDrift(request: DriftRequest): Promise<DriftResult>;
  /** Imports one existing object into the state, without a plan. */
  importInstance(request: ImportRequest): Promise<readonly Diagnostic[]>;
  /**
   * Runs an expression console, like `terraform console`, until standard input ends. Returns whether the session
   * succeeded.
   */
  runConsole(request: ConsoleRequest): Promise<boolean>;

  /** Reads the state without locking it. */
  readState(source: StateLocationOptions): Promise<ReadStateWithoutLockResult>;
  /** Removes instances from the state. The address of a resource or module selects all of its instances. */
  removeInstances(request: StateEditRequest, addresses: readonly string[]): Promise<StateEditResult>;
  /** Moves instances, resources or modules to other addresses in the state. An external engine stops at the first error. */
  moveInstances(request: StateEditRequest, moves: readonly StateMove[]): Promise<StateEditResult>;
  /**
   * Overwrites the state, like `terraform state push`. Unless `force` is set, the new state is rejected if it is older,
   * has a different lineage, or has the same serial and other content.
   */
  pushState(request: StateWriteRequest, content: Buffer, force: boolean): Promise<StateCommandResult>;
  /** Removes the journal of an interrupted run. Unless `force` is set, a journal that can be recovered is kept. */
  discardJournal(request: StateWriteRequest, force: boolean): Promise<DiscardJournalResult>;
  /**
   * Releases a state lock that is held by another run. Returns undefined if the user declines the confirmation prompt.
   */
  forceUnlock(request: UnlockRequest): Promise<UnlockResult | undefined>;

  /** Returns the workspaces in the configured backend. */
  listWorkspaces(request: StateWriteRequest): Promise<WorkspaceList>;
  /** Selects a workspace for later commands in the current directory, and first creates it if `mode` allows that. */
  selectWorkspace(
    request: StateWriteRequest,
    name: string,
    mode: WorkspaceSelectionMode,
  ): Promise<WorkspaceSelectionResult>;
  /**
   * Deletes a workspace, without changing any host. The default workspace and the selected one cannot be deleted.
   * @param force whether to delete a workspace whose state still contains resources
   */
  deleteWorkspace(request: StateWriteRequest, name: string, force: boolean): Promise<readonly Diagnostic[]>;
}

/**
 * Describes how the built-in engine and the external engines (OpenTofu and Terraform) differ in ways that affect
 * callers.
 */
export interface EngineCapabilities {
  /** Whether the engine needs permission to start programs on this machine. */
  readonly startsPrograms: boolean;
  /** Whether the engine honors `TF_CLI_ARGS` and `TF_CLI_ARGS_name`. */
  readonly readsEnvironmentArguments: boolean;
  /**
   * Whether the provider is informed of every sensitive value. If not, secrets cannot be redacted reliably, so logs
   * must omit the user's commands.
   */
  readonly reportsSensitiveValues: boolean;
  /** Whether the engine supports `-drift-only`. Defaults to false. */
  readonly selectsRepairs?: boolean;
  /** Whether the engine supports `-stream`. Defaults to false. */
  readonly streamsOutput?: boolean;
}

/** A `-var` or `-var-file` option. */
export interface VariableOption {
  readonly name: string;
  readonly value: string;
  /** The variables of an encrypted file in HCL syntax. An external engine must read them instead of the file. */
  readonly decrypted?: string;
}

/** A configuration with the values of its variables and the location of its state. */
export interface Project {
  readonly configuration: Configuration;
  /** The values of input variables from all sources, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  /**
   * The `-var` and `-var-file` options in command-line order, to pass on to OpenTofu or Terraform. Those programs load
   * the other variable sources themselves.
   */
  readonly variableOptions: readonly VariableOption[];
  /** The path of a state file. If it is undefined, the configured backend is used. */
  readonly statePath: string | undefined;
  /** The root module and its variables, if the configuration is that of a procedure. */
  readonly root?: Pick<Project, "configuration" | "variables">;
}

/** The host connections and interrupt signals for one CLI command. The caller opens and closes the connections. */
export interface HostConnections {
  readonly sessions: SessionPool;
  /** The provider instance, which reaches the hosts through the SSH connections in `sessions`. */
  readonly provider: Provider;
  /** The state of `-show-sensitive`, for any further provider that the run creates. Defaults to `available`. */
  readonly unmasking?: "requested" | "available";
  /** The listener of `-stream`, for any further provider that the run creates. */
  readonly onStepOutput?: StepOutputListener | undefined;
  /** Fires on the first Ctrl-C. Running operations are allowed to finish, but no new ones start. */
  readonly signal?: AbortSignal;
  /** Fires on the second Ctrl-C. Running operations are abandoned. */
  readonly forceSignal?: AbortSignal;
  /** Called when the engine delegates to a child process, which handles Ctrl-C from then on. */
  readonly onDelegated?: () => void;
}

/**
 * Runs `work` with connections to the hosts, and closes them afterwards. An engine only calls this if the operation
 * needs connections.
 */
export type HostConnectionOpener = <T>(work: (connections: HostConnections) => Promise<T>) => Promise<T>;

export interface InitRequest extends EncryptionVariables {
  readonly configuration: Configuration;
  readonly connect: HostConnectionOpener;
  /** The values of `-backend-config`: `NAME=VALUE`, or the path of a file with settings. */
  readonly backendConfig: readonly string[];
  /** Whether to copy the state from the previous backend. */
  readonly migrateState: boolean;
  /** Whether to ignore the state in the previous backend. */
  readonly reconfigure: boolean;
  /** Whether to upgrade downloaded providers and modules. */
  readonly upgrade: boolean;
  /** Whether an external engine must leave its dependency lock file unchanged. */
  readonly isLockFileReadOnly?: boolean;
  /** The time to wait for the state lock, in milliseconds. If it is undefined, the engine's default applies. */
  readonly lockTimeout: number | undefined;
}

export interface InitResult {
  readonly diagnostics: readonly Diagnostic[];
  /** The state backend and the states that were migrated to it, if the engine reports them. */
  readonly backend?: {
    readonly type?: string;
    readonly name?: string;
    readonly migrated?: readonly MigratedState[];
  };
  /** The name and version of the external program (OpenTofu or Terraform). It is absent for the embedded engine. */
  readonly program?: { readonly product: string; readonly version: string };
}

export interface ValidateRequest {
  /** The configuration, which may have errors. */
  readonly configuration: Configuration;
  readonly variables: {
    /** The input variable values that were loaded successfully, lowest precedence first. */
    readonly inputs: readonly VariableInput[];
    readonly diagnostics: readonly Diagnostic[];
    /** Whether some input variable values failed to load. */
    readonly incomplete: boolean;
  };
  readonly connect: HostConnectionOpener;
}

export interface PlanInspectionRequest {
  /** The path of the plan file. */
  readonly path: string;
  /** The configuration from which the plan was created. */
  readonly project: Pick<Project, "configuration" | "variables">;
  readonly connect: HostConnectionOpener;
}

export type PlanInspectionResult =
  | { readonly plan: Plan; readonly problems?: undefined }
  /** `problems` is empty if the user interrupted the engine. */
  | { readonly plan?: undefined; readonly problems: readonly Diagnostic[] };

export interface DriftRequest {
  readonly project: Project;
  readonly connections: HostConnections;
  /**
   * The filters, such as `-target` and `-limit`, that restrict the drift check. `skipped` is omitted because the engine
   * detects unreachable hosts itself.
   */
  readonly selection: Omit<RunFilterOptions, "skipped">;
  /** Whether to continue without the hosts that cause errors (`-keep-going`). The default is false. */
  readonly keepsGoing?: boolean | undefined;
  /** Set if a drift check also surveys its hosts for unmanaged objects. */
  readonly survey?: UnmanagedCheckRequest | undefined;
  /** The options that apply only to a configuration with a `fleet` block. */
  readonly fleet?: FleetRunOptions;
}

/** Determines where the shards of a run are planned and applied. */
export interface FleetRunOptions {
  /** Whether to run the shards in this process even if the `fleet` block names a Temporal server. */
  readonly isLocal?: boolean;
  /** The options for the SSH sessions of this process. Each shard has its own sessions. */
  readonly poolOptions?: SessionPoolOptions;
  /** The path of the SSH key that signs the run. The default is `CONN3X_SIGNING_KEY`. */
  readonly signingKey?: string | undefined;
  /** Whether the apply waits for a further approval after the first batch of each rollout. It needs workers. */
  readonly confirmsCanary?: boolean;
  /** Returns the history's retention and the run's reason, if the history is in the backend, where workers can write to it. */
  readonly readHistoryPolicy?: () =>
    | { readonly retentionDays?: number | undefined; readonly reason?: string | undefined }
    | undefined;
  /** Is called with the ID of the run once workers can execute it. */
  readonly onSubmitted?: (run: string) => void;
}

export interface DriftResult {
  /** A `refresh-only` plan whose changes contain the drift, or undefined after an error. */
  readonly plan: Plan | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

export interface RunRequest extends DriftRequest {
  readonly mode: Plan["mode"];
  /** Whether to refresh the state from the hosts before planning. */
  readonly refresh: boolean;
  /** The addresses or step names of instances to replace even if they are up to date. */
  readonly replace: readonly string[];
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** Whether frozen hosts are changed like any other (`-include-frozen`). */
  readonly includesFrozen?: boolean | undefined;
  /** Whether to select only the hosts that need nothing but drift repairs (`-drift-only`). Only the embedded engine can. */
  readonly repairsOnly?: boolean | undefined;
  /** Whether the plan is applied without a prompt (`-auto-approve`). Defaults to false. */
  readonly isApproved?: boolean | undefined;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
  /** The maximum number of concurrent operations. The default is 64. */
  readonly parallelism?: number | undefined;
  readonly events: EventSink;
  /** The operation name to store in the lock info. */
  readonly operation: "OperationTypePlan" | "OperationTypeApply";
  /** Whether the plan may later be saved to a file with {@link RunAwaitingApply.save}. The default is false. */
  readonly saves?: boolean;
  /** The record of the hosts that procedures have left in maintenance, if there is one. */
  readonly procedureMaintenance?: ProcedureMaintenanceStore | undefined;
  /**
   * Called with each resource as soon as it is planned, for streaming output. Engines that cannot stream a plan never
   * call it.
   */
  readonly onPlanned?: ((part: StreamedResourceChanges) => void) | undefined;
}

/** A saved plan that can be shown or applied. */
export interface PlanFile {
  /** The planning mode. An engine that has not parsed the plan file yet reports `normal`. */
  readonly mode: Plan["mode"];
  /**
   * The variable values stored in the saved plan, used to detect conflicts with values supplied at apply time. It is
   * undefined if the engine performs that check itself.
   */
  readonly inputs?: SavedPlanVariables;
  /**
   * Starts a run from the saved plan, using its planning mode, variables and filters such as `-target`. The hosts are
   * not refreshed.
   */
  startRun(request: RunRequest): Promise<RunAwaitingApply>;
}

export interface ImportRequest {
  readonly project: Project;
  readonly connections: HostConnections;
  /** The address of the new instance, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly id: string;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
}

export interface ConsoleRequest {
  readonly project: Project;
  /** The diagnostics from loading the configuration and variables. The engine decides which of them to report. */
  readonly diagnostics: readonly Diagnostic[];
  readonly report: (diagnostics: readonly Diagnostic[]) => void;
  /**
   * Runs the interactive console prompt, for engines that do not provide their own. Resolves to true if the session
   * succeeded.
   */
  readonly prompt: (console: ExpressionConsole) => Promise<boolean>;
}

/** The input variables of a command that needs them only for the `encryption` block. */
export interface EncryptionVariables {
  readonly hasVariableOptions: boolean;
  /** Returns the `-var` and `-var-file` options, to pass on to OpenTofu. */
  readonly loadVariableOptions: () => readonly VariableOption[];
  readonly loadVariables: VariableCollector;
}

/** The options that determine where the state is stored, and how it is encrypted. */
export interface StateLocationOptions extends Pick<Project, "statePath">, EncryptionVariables {
  /** Whether the caller reads only the outputs, so that an engine may omit the resources. The default is false. */
  readonly needsOnlyOutputs?: boolean;
  /** Loads the configuration. An engine calls it only if it needs the configuration to find the state. */
  readonly loadConfiguration: () => Promise<Configuration>;
}

export interface StateWriteRequest extends StateLocationOptions {
  readonly connect: HostConnectionOpener;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
}

export interface StateEditRequest extends StateWriteRequest {
  /** Whether to only report the changes to the state, without saving them. */
  readonly dryRun: boolean;
}

export interface UnlockRequest extends StateLocationOptions {
  readonly connect: HostConnectionOpener;
  readonly lockId: string;
  /** Prompts the user to confirm unlocking the named state. */
  readonly confirm: (stateName: string) => Promise<boolean>;
}

export interface StateCommandResult {
  readonly diagnostics: readonly Diagnostic[];
  /** The text that an external engine printed, to be shown to the user verbatim. */
  readonly output?: string;
}

export interface StateEditResult extends StateCommandResult {
  /**
   * The instances that were moved or removed. It is absent if the command failed, or if an external engine returned
   * only text in `output`.
   */
  readonly edits?: readonly { readonly address: string; readonly movedTo?: string }[];
}

export interface UnlockResult extends StateCommandResult {
  /**
   * The name of the state that was unlocked. It is absent if the unlock failed, or if an external engine returned only
   * text in `output`.
   */
  readonly unlocked?: string;
}

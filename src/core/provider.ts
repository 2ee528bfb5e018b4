/**
 * @module Defines the provider interface, which mirrors the Terraform plugin protocol. Conn3x's built-in engine calls
 * it directly, and OpenTofu and Terraform call it through `provider/`.
 * As in the protocol, values do not carry sensitivity marks, so callers remove them before a call and restore them
 * afterwards. Callers store the opaque `private` data with the instance and pass it back.
 */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { CopyReport } from "../host/shell/copies/copy-reports.ts";
import type { Freeze } from "../host/shell/freeze-file.ts";
import type { ReadOnlySession, UploadProgress } from "../host/ssh/index.ts";
import type { Claim } from "../model/claim.ts";
import type { Key } from "../model/key.ts";
import type { DriftDescriptionsByAttribute } from "../resources/framework/drift-descriptions.ts";
import type { RealNames } from "../resources/framework/fact-query.ts";
import type { EditedFiles } from "../resources/framework/text/file-diffs.ts";
import type { DriftMode } from "../revision/drift-policy.ts";
import type { IdleReason } from "../revision/forecast.ts";
import type { PlannedFinalRun } from "../revision/handlers/run-evidence.ts";
import type { Decision, DependencyChange } from "../revision/plan-decision.ts";
import type { FileCopy } from "../values/file-copy.ts";
import type { HostName } from "../values/host-identifiers.ts";
import type { Path } from "../values/path.ts";
import type { PlainObject } from "../values/plain-data.ts";
import type { ReportEntry } from "../values/report-entry.ts";
import type { BlockSchema, ResourceSchema } from "../values/schema/schema.ts";
import type { StepIdentity } from "../values/step-name.ts";
import type { Value } from "../values/value.ts";
import type { AppliedInstance, ApplyMemory } from "./apply/apply-memory.ts";
import type { EphemeralResourceProvider } from "./ephemeral/ephemeral-resource-provider.ts";
import type { StoredGroups } from "./host-lifecycle/stored-groups.ts";
import type { CommandOutputSink } from "./hosts/step-output.ts";
import type { IdentitySchema } from "./import/resource-identity.ts";

/** The progress of a running step: its uploaded bytes, or its latest output line, which is masked, shortened and safe to print. */
export type StepProgress = UploadProgress | { readonly output: string };

export interface ProviderSchema {
  readonly provider: BlockSchema;
  /** The resource schemas, keyed by type name such as `conn3x_file`. */
  readonly resources: ReadonlyMap<string, ResourceSchema>;
  /** The data source schemas, keyed by type name. */
  readonly dataSources: ReadonlyMap<string, ResourceSchema>;
  /** Returns the identity schema of a resource type, or undefined if the type cannot be imported. */
  findIdentity?(type: string): IdentitySchema | undefined;
}

/** Whether an external engine is applying a plan. The plugin protocol does not report this, so it can be uncertain. */
export type ApplyPhase = "yes" | "possible" | "no";

/** A request to read a data source. */
export interface DataSourceReadRequest {
  readonly type: string;
  /** The configuration of the data source. It is wholly known, and its computed attributes are null. */
  readonly config: Value;
  /** Whether the configuration contains sensitive values. If so, diagnostics omit command output. */
  readonly sensitive?: boolean;
  /** The additional sensitive paths of `config`. See {@link PlanRequest.sensitivePaths}. */
  readonly sensitivePaths?: readonly Path[];
  /**
   * Reads a data source that the embedded engine implements. The request still passes through the provider, so that
   * saved plans and sharded runs record its response like any other.
   */
  readonly readInEngine?: (() => Promise<DataSourceReadResponse>) | undefined;
}

export interface DataSourceReadResponse {
  /** The paths in `state` that are sensitive, beyond those declared in the schema. */
  readonly sensitivePaths?: readonly Path[] | undefined;
  /** The configuration with its computed attributes filled in, or null if the read failed. */
  readonly state: Value;
  readonly diagnostics: readonly Diagnostic[];
}

/** A request to refresh one instance from its host. */
export interface ReadRequest {
  readonly type: string;
  /** The resource's value in the state. It conforms to the schema and is never null. */
  readonly current: Value;
  readonly private: Uint8Array;
  /** The configured `ssh` block, if it is known. It is used to log in instead of the stored block. */
  readonly login?: Value;
  /** The name of the instance's host, which only the embedded engine can send. */
  readonly host?: HostName | undefined;
  /**
   * The paths in `current` that are marked sensitive, beyond those declared in the schema. OpenTofu and Terraform do
   * not send this information.
   */
  readonly sensitivePaths?: readonly Path[];
  /** The configured drift mode, which only the embedded engine can send. The default is the stored mode. */
  readonly driftMode?: DriftMode | undefined;
  /** Whether the instance is about to be destroyed, so that a missing object is not created again. Defaults to false. */
  readonly isEnding?: boolean;
  /**
   * Whether no plan follows, as in drift detection. Otherwise, an object whose credentials are missing is returned
   * unchanged, and the plan reads it with the configured credentials. Defaults to false.
   */
  readonly isFinal?: boolean;
  /**
   * Whether this provider will plan the instance's configuration next. It then scans a source directory while it waits
   * for the host. Defaults to false.
   */
  readonly precedesPlan?: boolean;
}

export interface ReadResponse {
  /** The object as it exists on the host, or a typed null if it definitely no longer exists. */
  readonly state: Value;
  readonly private: Uint8Array;
  /** The diagnostics of the read. An unreachable host causes a warning, and `state` is then the stored object. */
  readonly diagnostics: readonly Diagnostic[];
  /** Whether the object is missing because a different machine now has the host's address. Defaults to false. */
  readonly rebuilt?: boolean;
  /** See `Decision.isRestored`. */
  readonly isRestored?: true;
  /** Whether the object could not be read, so that `state` is the stored object. Defaults to false. */
  readonly unread?: true;
  /**
   * The canonical names that the host reported, such as `/run/x` for `/var/run/x`, if they differ from the names in the
   * state.
   */
  readonly realNames?: RealNames;
  /** Readable descriptions of the drift, such as "The file has an extra key". They may quote sensitive settings. */
  readonly differences?: DriftDescriptionsByAttribute;
  /** The actual and the expected content of a copied file that has drifted. Only a final read returns it. */
  readonly contents?: Decision["contents"];
}

/** A request to plan the change of one instance. */
export interface PlanRequest {
  readonly type: string;
  /** The stored object after a refresh, or null if the instance is new. */
  readonly prior: Value;
  /** The configured object, or null for a destroy. Unset attributes are null, and attributes may be unknown. */
  readonly config: Value;
  /** The instance's name. OpenTofu and Terraform do not send it, so the plan must not depend on it. */
  readonly instance?: StepIdentity;
  /**
   * The private state of the prior object. It is normally empty for a create. After an interrupted create, it holds
   * that run's planned data, so that the half-created object is not mistaken for a pre-existing one.
   */
  readonly priorPrivate: Uint8Array;
  /**
   * Whether an earlier run was interrupted while updating this resource. If so, its `revision` attribute changes even
   * if the host is up to date, so that handlers still run.
   */
  readonly unsettled?: boolean;
  /** The write-only settings that are unknown in `config`, but that the engine knows to have their applied values. */
  readonly unchangedSecrets?: readonly string[];
  /** Whether plain OpenTofu or Terraform may replace the instance because of `-replace`. Defaults to false. */
  readonly mayBeForced?: boolean;
  /**
   * Whether a new object may take computed values from another instance that manages it. The engine must then apply
   * the plan without planning the instance again. Defaults to false.
   */
  readonly mayInherit?: boolean;
  /** Whether the refresh has failed to read the prior object. Only the embedded engine reports it. */
  readonly isUnreached?: boolean;
  /** Whether a step on another host may run first. Errors that it could resolve are then returned as deferred errors. */
  readonly followsOtherHosts?: boolean;
  /** The objects on the host that the run deletes, but has not planned yet. Only a read gets more than the mounts. */
  readonly removals?: readonly { readonly type: string; readonly object: Value }[];
  /**
   * The dependencies of this resource that the plan updates or replaces, in sorted order. Omitted if the caller cannot
   * determine them.
   */
  readonly dependencies?: readonly DependencyChange[];
  /**
   * The paths in `config` that are marked sensitive, beyond those declared in the schema. OpenTofu and Terraform do not
   * send this information.
   */
  readonly sensitivePaths?: readonly Path[];
  /** The configured `ssh` block for a destroy, if it is known. See {@link ApplyRequest.login}. */
  readonly login?: Value;
  /** Whether a destroy leaves the object on the host regardless of `on_remove`. Defaults to false. */
  readonly forgets?: boolean;
  /** See `Ownership.keepsAccess`. If it is omitted from a destroy, the provider infers it from the other requests. */
  readonly keepsAccess?: boolean | undefined;
  /** The keys that a destroy under plain OpenTofu or Terraform must keep. See {@link ApplyRequest.kept}. */
  readonly kept?: readonly Key[] | undefined;
  /**
   * Whether more destroys may be planned after this one, so that the list of removals is incomplete. Defaults to false.
   */
  readonly mayFollow?: boolean;
  /** Whether the configured machine lacks the prior object, so that an update creates it. Only the core sets this. */
  readonly isMissing?: boolean;
  /** The `Decision.cover` of the first plan, or null if it had none. Only set it when planning again during the apply. */
  readonly cover?: string | null;
  /** Whether the embedded engine plans again during the apply, and applies the result at once. Defaults to false. */
  readonly isFinal?: boolean;
  /** Whether the instance depends on a pending wait on its host. Without it, every wait planned so far counts (rule L2). */
  readonly followsWait?: boolean;
  /** Whether the plan evaluates the run conditions of a new command, as `-adopt` requires. Defaults to false. */
  readonly checksRunConditions?: boolean;
  /** The role of a new instance that `-adopt` may record without running it. Later reads then ignore it (rule L2). */
  readonly recordableAs?: "handler" | "step" | undefined;
  /** Whether the step's `ignore_errors` may be true. Only compiled files report it. */
  readonly ignoresErrors?: boolean;
  /** Whether the instance gets an update even if it is up to date, because it shares the run of another host. See `findSharedRun`. */
  readonly joinsRun?: boolean;
  /** The name of a `sequential` step. Only compiled files report it. */
  readonly sequence?: string;
  /** The step's `retries` block. Only compiled files report it. */
  readonly retries?: RetryPolicy | undefined;
  /** The name of the host on whose behalf an instance with `run_on` acts. Only compiled files report it. */
  readonly servedHost?: string;
  /** The computed attributes that the configuration reads, or `*` for all of them. Only compiled files report them. */
  readonly usedResults?: readonly string[];
}

/** An error that only the review of the whole plan can confirm. It is not saved with the plan. */
export type DeferredError =
  /** The step fails unless one of the keys changes before it. A warning fails the plan only if no other host changes. */
  | {
      readonly error: Diagnostic;
      readonly dependsOn: readonly Key[];
      /** Whether only a deliberate change resolves the error. An independent step then counts only if it names one of the keys. */
      readonly needsRepair?: boolean;
    }
  /** The host meets these needs now. The step fails if an earlier change breaks one of them. */
  | {
      readonly error: Diagnostic;
      readonly needs: readonly Claim[];
      /** Returns sentences about the claim that breaks a need, which are added to the error. */
      readonly explain?: (claim: Claim) => string;
    };

export interface PlanResponse {
  readonly planned: Value;
  /**
   * The attributes whose change forces replacement. If there are any, the caller plans again with a null prior object.
   */
  readonly requiresReplace: readonly Path[];
  readonly private: Uint8Array;
  readonly diagnostics: readonly Diagnostic[];
  readonly decision: Decision;
  /** The errors that are missing from `diagnostics`, or are warnings there, because other changes may resolve them. */
  readonly deferredErrors?: readonly DeferredError[];
  /** The errors with which the removal of the stored object fails, unless an earlier change resolves them. */
  readonly removalErrors?: readonly Diagnostic[];
  /**
   * The files that the planned change edits, as they are now. They are only used to compare the edits of one file, and
   * must never be shown or saved.
   */
  readonly currentFiles?: EditedFiles | undefined;
  /**
   * Adds the value of the step's secret form, such as `secret_line`, to its planned object. The result is only used to
   * compare the edits of one file. It is a function so that the secret cannot be serialized by accident.
   */
  readonly addSecrets?: ((planned: PlainObject) => PlainObject) | undefined;
  /** Whether the change was planned without reading the host because the host was unreachable. Defaults to false. */
  readonly unseen?: boolean;
  /**
   * The canonical names that the host reported during planning, such as `/run/x` for `/var/run/x`, if they differ from
   * the planned names.
   */
  readonly realNames?: RealNames;
}

/** A request to check whether an object that the plan creates already exists on the host. */
export interface ObjectExistsRequest {
  readonly type: string;
  /** The configuration that the plan was based on. It must not contain unknown values. */
  readonly config: Value;
  /** The planned object from the plan response. */
  readonly planned: Value;
}

/** The evaluated `retries` block of a step. */
export interface RetryPolicy {
  /** The maximum number of attempts, including the first. */
  readonly attempts: number;
  /** The delay between attempts, in milliseconds. */
  readonly interval: number;
}

/** A request to apply the planned change of one instance. */
export interface ApplyRequest {
  readonly type: string;
  /** The stored object, or null for a create. */
  readonly prior: Value;
  /** The planned object, or null for a delete. */
  readonly planned: Value;
  /** The configured object, or null for a delete. */
  readonly config: Value;
  /** The instance's name, for the host's system log and to find commands that an earlier run left running. */
  readonly instance?: StepIdentity;
  /** The configured `ssh` block, if it is known. A delete uses it to log in instead of the stored block. */
  readonly login?: Value;
  /**
   * The sensitive paths of `planned`, or of `prior` for a delete, in addition to those in the schema. Their values are
   * masked in logs, and command output is omitted from diagnostics because it could contain them.
   */
  readonly sensitivePaths?: readonly Path[];
  /**
   * The decision of the approved plan, which plain OpenTofu and Terraform cannot send. If it adopts an object, the apply
   * fails when that object is missing. The embedded engine sends the `edits` with their final values.
   */
  readonly decision?: Decision;
  /**
   * The keys of the prior object that must stay on the host, usually because other instances claim them. `ownObject`
   * stands for all of it. In the create of a replacement, it means that the old object is still there.
   */
  readonly kept?: readonly Key[] | undefined;
  /**
   * Called with crash recovery data just before the host is changed.
   * The data of the `planned` object replaces `plannedPrivate` in the record of a create. An update that changes the ID
   * needs such a record too. The data of the `prior` object replaces its stored private data, if an update creates keys.
   * If the data is not saved at once, the callback returns a function that waits for it. A step outside a step batch
   * calls that function before it changes the host, and fails if it yields an error.
   */
  readonly onBegin?: (data: Uint8Array, object: "prior" | "planned") => SaveConfirmation | undefined;
  /** Waits for the other instances of a shared run, and returns whether each needs it. Only the embedded engine sends it. */
  readonly joinRun?: ((isNeeded: boolean) => Promise<readonly boolean[]>) | undefined;
  readonly retries?: RetryPolicy | undefined;
  /** Whether an earlier attempt may have changed the host. Only the core sets this. */
  readonly hasFailedAttempt?: boolean;
  /** Checks whether the engine can still record another attempt. */
  readonly mayRetry?: () => boolean;
  /** Whether the embedded engine's state can outlive its journal, so that the host must record the change (rule C19). */
  readonly mayLoseJournal?: boolean;
  /**
   * Whether the caller has already verified that the host has not changed since the plan (rule P5). If not, the
   * provider does so. Defaults to false.
   */
  readonly checked?: boolean;
  /** Whether `create_before_destroy` has postponed a deletion. Only the embedded engine sends it (rule C28). */
  readonly isDeposed?: boolean;
  /** The findings about deleted handlers that the plan of an external engine passes to this deletion (rule C22). */
  readonly finalRuns?: readonly PlannedFinalRun[];
  /** Whether a deletion belongs to a replacement that creates the same object again. */
  readonly isRecreated?: boolean;
  /** Fetches the content of the replacement before a deletion, and returns the error if that fails (rule X14). */
  readonly prefetchReplacement?: () => Promise<Diagnostic | undefined>;
  /** Whether a deletion revokes no access although the plan has not decided that, because its replacement grants the same. */
  readonly keepsAccess?: boolean;
  /** The stored instance that a handler replaces, unless the user has requested that. Only the embedded engine sends it. */
  readonly lastRun?: Value | undefined;
  /** Whether the run continues after a failure of the step. Only the embedded engine sends it. */
  readonly ignoresErrors?: boolean;
  /** Whether Conn3x finishes the other hosts if an external engine fails to apply the instance (rule C8). */
  readonly finishesOtherHosts?: boolean;
  /** Checks whether a handler of the instance's service runs later in this apply. A direct run cannot send it (rule C25). */
  readonly precedesHandler?: (() => boolean) | undefined;
  /** Whether `prior` is an object without a sensitive setting outside its login. Only the embedded engine sends it (rule C24). */
  readonly isPriorPublic?: boolean;
  /** Returns a `run_once` migration that another shard may have run. Only the embedded engine sends it (rule C24). */
  readonly findSharedChange?: (() => string | undefined) | undefined;
  /**
   * Called once a handler has made its change and is only monitoring the result, so that the next handler can start.
   */
  readonly onWatching?: () => void;
  /**
   * Called about once per second while a command or package manager prints output, or while an upload runs. It is never
   * called for a sensitive step.
   */
  readonly onProgress?: (progress: StepProgress) => void;
  /** Returns the destination for the whole output of a command. The provider sets it if it has a listener for output. */
  readonly openOutput?: (isHidden: boolean) => CommandOutputSink;
  /** Receives the result of each attempt to copy a file. The provider sets it, and adds the results to the response. */
  readonly onCopyReport?: (report: CopyReport) => void;
  /**
   * The private state from the plan. With OpenTofu or Terraform, it comes from the re-plan that they run during the
   * apply.
   */
  readonly plannedPrivate: Uint8Array;
}

/** The circumstances of a handler that a failure or an interrupt keeps from finishing (rule C24). */
export interface UnfinishedChange {
  /** Whether a planned change of a step that notifies the handler has not been made. */
  readonly isIncomplete: boolean;
}

/** Waits until crash recovery data is saved, and returns the error if it could not be. */
export type SaveConfirmation = () => Promise<Diagnostic | undefined>;

export interface ApplyResponse {
  /**
   * The new object, which is wholly known, or null after a delete.
   * If there are errors, this is the object that currently exists, and the caller must record it. Null then means that
   * nothing was created or that the delete completed. A failed create that returns an object is tainted.
   */
  readonly state: Value;
  readonly private: Uint8Array;
  readonly diagnostics: readonly Diagnostic[];
  /** Whether a delete left the object on the host. Defaults to false. */
  readonly kept?: boolean;
  /** Set if a successful apply has left the host as it was. */
  readonly idle?: IdleReason | undefined;
  /** Why a handler was not needed, unless it is the obstacle that the plan has found. The clause can follow "because". */
  readonly skipReason?: string;
  /** The step's own account of its work, if it gives one. */
  readonly report?: readonly ReportEntry[] | undefined;
  /** The copies that the host has kept of the content that the step replaced or deleted, also if it then failed. */
  readonly copies?: readonly FileCopy[];
  /** Whether a failed step may have finished or must be resumed. It returns no new object, and its journal entry must stay. */
  readonly mayBeComplete?: true;
  /**
   * Whether a step has failed before it could change anything, as in `validate`, or a late deletion has changed nothing.
   * It is also set if a new step has no change to notify its handlers of (rule C15).
   */
  readonly isHostUntouched?: boolean;
  /** Whether a read has returned another result than its plan. Only the embedded engine gets such a result (rule L2). */
  readonly hasOutdatedPlan?: true;
}

/** The batch group of a step. */
interface StepFamily {
  readonly name: string;
  /** Whether only the instances of this step may share its batches. */
  readonly isExclusive?: boolean | undefined;
}

/**
 * Methods that apply several consecutive steps on one host together, to save SSH round trips. The Terraform plugin
 * protocol has no equivalent.
 */
export interface StepBatchProviderMethods {
  /**
   * Returns the batch group of a resource, such as `files` or `users`. Adjacent steps in the same group can be
   * applied together. Returns undefined if the resource cannot be batched.
   */
  familyOf(type: string, planned: Value): StepFamily | undefined;
  /**
   * Applies requests from the start of the list, up to the first that cannot be batched or that fails. It is possible
   * that no request is applied.
   * @param requests the requests in order. All must be in the same batch group (see `familyOf`) and have `checked` set.
   */
  apply(requests: readonly ApplyRequest[], listener: StepBatchListener): Promise<void>;
}

/** The callbacks that report the progress of a step batch. */
export interface StepBatchListener {
  /**
   * Receives the number of requests in the batch, at most once and before any write. Returning false cancels the batch.
   *
   * @param reportBegins calls {@link ApplyRequest.onBegin} of the requests. The listener must call it after it has
   *   recorded the planned data, so that one write can save both.
   */
  begin(count: number, reportBegins?: () => void): Promise<boolean>;
  /**
   * Receives the result of each request in the batch, in order.
   * @param response undefined if the request was not applied, so that the caller still has to apply it
   */
  ended(index: number, response: ApplyResponse | undefined): void;
}

export interface ImportedInstance {
  readonly type: string;
  readonly state: Value;
  readonly private: Uint8Array;
}

/** An object on a host that can be imported. Its strings come from the host, and are not escaped. */
export interface FoundObject {
  /** Describes the object to the user. */
  readonly name: string;
  /** The settings in the object's resource identity. */
  readonly settings: PlainObject;
}

/** A request for the results of a `list` block. */
export interface ListRequest {
  readonly type: string;
  /** The block's `config`, which selects the host. */
  readonly config: Value;
  /** The maximum number of results. */
  readonly limit: number;
  /** Searches the host for the objects of the type. */
  readonly findObjects: (session: ReadOnlySession) => Promise<readonly FoundObject[]>;
}

export interface ListResponse {
  /** The objects as an import returns them, each with a name that is safe to print. */
  readonly results: readonly { readonly name: string; readonly state: Value }[];
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Reports whether the object to be created already exists on the host, along with a hash of the names of anything that
 * the apply would remove.
 */
export type ObjectExistsResponse = Pick<Decision, "found" | "removing">;

/** A request for the content of a private file. */
export interface HiddenTextRequest {
  readonly type: string;
  /** The instance whose login reads the file. */
  readonly object: Value;
  /** The paths that the file may have. */
  readonly paths: readonly string[];
  /** The placeholder that the plan shows for the file, such as `(other content, 6 bytes, 3 lines)`. */
  readonly placeholder: string;
}

/**
 * A provider instance. Calls may run concurrently, and requests to the same host in the same event loop tick are sent
 * together.
 */
export interface Provider {
  /** Whether an external engine is running `validate`, which must work without the keys of encrypted files. */
  readonly isValidating?: () => boolean;
  /** Whether an external engine is running with `-generate-config-out`. */
  readonly isGeneratingConfig?: () => boolean;
  readonly schema: ProviderSchema;
  /** Detects the inventory groups that have vanished since the last apply. */
  readonly storedGroups?: StoredGroups;
  /** Errors that leave the schema incomplete, such as a plug-in that cannot be loaded. */
  readonly problems?: readonly Diagnostic[];
  /** Validates the provider configuration without contacting a host. Unknown values are accepted. */
  validateProviderConfig(config: Value): readonly Diagnostic[];
  /**
   * Configures the provider. It must be called before any read, plan or apply, with a value of the provider schema's
   * type.
   *
   * @param onMissingSecret is passed if login secrets or credentials are unknown because they could not be read. It is
   *   called whenever an operation needs one of them, and returns the error for that operation.
   */
  configure(config: Value, onMissingSecret?: () => Diagnostic): readonly Diagnostic[];
  /** Validates the configuration of a resource without contacting a host. Unknown values are accepted. */
  validateResourceConfig(type: string, config: Value): readonly Diagnostic[];
  /** Validates the configuration of a data source without contacting a host. Unknown values are accepted. */
  validateDataConfig(type: string, config: Value): readonly Diagnostic[];
  readData(request: DataSourceReadRequest): Promise<DataSourceReadResponse>;
  /** Methods for ephemeral resources. If omitted, the provider has no such resources. */
  readonly ephemeral?: EphemeralResourceProvider;
  /** Converts a stored object (JSON text of any schema version) to a value of the current schema. */
  upgradeState(
    type: string,
    version: number,
    json: string,
  ): { readonly value?: Value; readonly diagnostics: readonly Diagnostic[] };
  readResource(request: ReadRequest): Promise<ReadResponse>;
  /** Returns the session in which {@link readResource} reads an instance, or undefined if its login is not known. */
  findSession?(request: ReadRequest): ReadOnlySession | undefined;
  planResource(request: PlanRequest): Promise<PlanResponse>;
  /**
   * Reads whether the machine behind an `ssh` block is frozen (rule P8). A machine that cannot be read is not.
   * @param isFresh whether the result of the plan can be used, if the plan has read the machine
   * @returns the freeze with its secrets masked, and the name of the frozen host
   */
  readFreeze?(login: Value, isFresh: boolean): Promise<(Freeze & { readonly host: string }) | undefined>;
  /**
   * Registers an instance for which `planResource` is not called, because it comes from a saved plan or is not
   * targeted. This prevents the apply from deleting list items, such as SSH keys, that the instance still declares. No
   * host is contacted.
   */
  recordUnplanned?(request: PlanRequest, planned: Value): void;
  /** Returns the records of this apply that another provider needs in order to continue it. */
  saveApplyMemory?(): ApplyMemory;
  /**
   * Continues an apply that other providers have begun. No host is contacted.
   *
   * @param memory the result of {@link saveApplyMemory} in the previous provider, if there was one
   * @param applied the instances that have been created or updated so far, on the hosts that this provider will change
   * @param isOutdated whether an interrupted provider has changed hosts since `memory` was saved
   * @param removed the prior states of the instances that have been deleted so far
   */
  resumeApply?(
    memory: ApplyMemory | undefined,
    applied: readonly AppliedInstance[],
    isOutdated: boolean,
    removed?: readonly AppliedInstance[],
  ): void;
  /** Records a handler that a previous provider has applied, so that a postponed deletion can repeat it (rule C28). */
  recallHandler?(request: ApplyRequest): void;
  /** Checks whether an interrupted create or update of a type can be applied again, because it reads the object first. */
  isRepeatable?(type: string): boolean;
  /**
   * Reads the host again before the apply, to check whether an object that the plan creates already exists (rule P5).
   * An unreadable object counts as missing.
   */
  findExistingObject(request: ObjectExistsRequest): Promise<ObjectExistsResponse>;
  /**
   * Lists the files of a planned step whose settings do not name them, such as an `archive`, relative to its `path`.
   * The result is undefined if only the apply can determine them. It is only used to detect conflicts.
   */
  readonly listDeliveredFiles?:
    | ((type: string, planned: Value) => Promise<ReadonlySet<string> | undefined>)
    | undefined;
  applyResource(request: ApplyRequest): Promise<ApplyResponse>;
  /**
   * Reads the host to check whether {@link applyResource} would now change it. Waiting is not a change. The result is
   * true if the host cannot be read.
   */
  wouldChangeHost?(request: ApplyRequest): Promise<boolean>;
  /**
   * Fetches and verifies the content that a later apply with the same request needs, without changing a managed object
   * (rule X14). Only the diagnostics of the response have a meaning.
   *
   * @param followsChanges whether earlier steps will change something before that apply
   */
  prefetch?(request: ApplyRequest, followsChanges: boolean): Promise<ApplyResponse>;
  /**
   * Starts to fetch the content of later steps of one type on one host (rule X14). It does not wait for the content, and never fails.
   *
   * @param groups the steps in order, grouped with their direct neighbours. The first group has the steps that follow no other
   *   change, which fetch their own content, and may be empty. There is at least one more group.
   */
  prefetchInBackground?(groups: readonly (readonly ApplyRequest[])[]): Promise<void>;
  /**
   * Restores the files of a handler that will not finish in this run, if its service needs that.
   *
   * @param request the planned change of the handler, which may have unknown values
   * @returns warnings that describe the outcome
   */
  restoreFiles?(request: ApplyRequest, change: UnfinishedChange): Promise<readonly Diagnostic[]>;
  /** Runs the checks that the applied steps have requested for the end of the apply, and returns their warnings. */
  runFinalChecks?(): Promise<readonly Diagnostic[]>;
  /** Checks whether a step has left the start of a handler's service to the handlers, which must then run (rule C25). */
  hasDeferredStart?(type: string, planned: Value): boolean;
  /** Methods for applying several consecutive steps together. If omitted, each step is applied separately. */
  readonly stepBatches?: StepBatchProviderMethods;
  /**
   * Imports the existing object that an import ID identifies.
   * @param login the `ssh` block of the target resource, if known, with sensitivity marks removed
   * @param configured the names of the target resource's arguments, if known. If one is a write-only setting such as
   *   `secret_value`, the host's value is imported only as a hash.
   */
  importResource(
    type: string,
    id: string,
    login?: Value,
    configured?: readonly string[],
  ): Promise<{ readonly imported: readonly ImportedInstance[]; readonly diagnostics: readonly Diagnostic[] }>;
  /** Finds the objects of a type on one host, and reads each of them as an import does. */
  readonly listResources?: (request: ListRequest) => Promise<ListResponse>;
  /** Methods for `-show-private`, whose results must only be displayed. */
  readonly privateFiles?: {
    /** Returns the unmasked content of a file or the settings of an edit, or undefined if they cannot be read again. */
    findHiddenText(request: HiddenTextRequest): Promise<string | PlainObject | undefined>;
    /** Masks all known secrets, and their single lines. */
    maskText(text: string): string;
  };
  /** Waits until an external engine has planned the instances that do not depend on a waiting destroy, if that is cheap. */
  waitForOtherPlans?(prior: Value): Promise<void> | undefined;
  /** Reports that an external engine has finished its apply and saves the state. It never fails. */
  confirmApply?(): Promise<void>;
  /** Signals running calls to stop at the next safe point, and prevents new changes from starting. */
  stop(): void;
  /** Closes all connections. */
  close(): Promise<void>;
  /** Registers additional secrets to mask in diagnostics, progress lines and logs. Results are not affected. */
  maskInMessages(secrets: readonly string[]): void;
}

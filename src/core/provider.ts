/**
 * @module Defines the provider interface. The embedded engine calls it in process, and OpenTofu and Terraform call it
 * through `provider/`. The calls follow the semantics of the plugin protocol, so that all engines share one
 * implementation.
 *
 * Values carry no marks, because the protocol does not transmit them. Callers remove marks before a call and restore
 * them afterwards. `private` is opaque to callers, which store it with the instance and pass it back.
 */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Differences } from "../resources/framework/differences.ts";
import type { RealNames } from "../resources/framework/fact-query.ts";
import type { Decision, DependencyChange, PropertyChange } from "../revision/plan-decision.ts";
import type { Path } from "../values/path.ts";
import type { BlockSchema, ResourceSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";

export interface ProviderSchema {
  readonly provider: BlockSchema;
  /** The resource schemas, keyed by type name such as `conn3x_file`. */
  readonly resources: ReadonlyMap<string, ResourceSchema>;
  /** The data source schemas, keyed by type name. */
  readonly dataSources: ReadonlyMap<string, ResourceSchema>;
}

/** A request to read a data source. */
export interface DataSourceReadRequest {
  readonly type: string;
  /** The configuration of the data source. It is wholly known, and its computed attributes are null. */
  readonly config: Value;
  /** Whether the configuration contains sensitive values. See {@link ApplyRequest.sensitive}. */
  readonly sensitive?: boolean;
  /** The additional sensitive paths of `config`. See {@link PlanRequest.sensitivePaths}. */
  readonly sensitivePaths?: readonly Path[];
}

export interface DataSourceReadResponse {
  /** The configuration with its computed attributes filled in, or null if the read failed. */
  readonly state: Value;
  readonly diagnostics: readonly Diagnostic[];
}

/** A request to refresh one instance from its host. */
export interface ReadRequest {
  readonly type: string;
  /** The stored object. It has the schema's type and is never null. */
  readonly current: Value;
  readonly private: Uint8Array;
  /** The configured `ssh` block, if it is known. It is used to log in instead of the stored block. */
  readonly login?: Value;
  /**
   * The sensitive paths of `current` in addition to those in the schema. Only callers that track marks can supply them.
   */
  readonly sensitivePaths?: readonly Path[];
}

export interface ReadResponse {
  /** The object as it exists on the host, or a typed null if it definitely no longer exists. */
  readonly state: Value;
  readonly private: Uint8Array;
  /** The diagnostics of the read. An unreachable host causes a warning, and `state` is then the stored object. */
  readonly diagnostics: readonly Diagnostic[];
  /** Whether the object is missing because a different machine now has the host's address. Defaults to false. */
  readonly rebuilt?: boolean;
  /** Whether the object could not be read, so that `state` is the stored object. Defaults to false. */
  readonly unread?: true;
  /** The canonical names of the object, if they differ from the stored names. */
  readonly realNames?: RealNames;
  /** Readable descriptions of the drift, such as "The file has an extra key". They may quote sensitive settings. */
  readonly differences?: Differences;
}

/** A request to plan the change of one instance. */
export interface PlanRequest {
  readonly type: string;
  /** The stored object after a refresh, or null if the instance is new. */
  readonly prior: Value;
  /** The configured object, or null for a destroy. Unset attributes are null, and attributes may be unknown. */
  readonly config: Value;
  /**
   * The private state of the prior object. It is normally empty for a create. After an interrupted create, it holds
   * that run's planned data, so that the half-created object is not mistaken for a pre-existing one.
   */
  readonly priorPrivate: Uint8Array;
  /**
   * Whether an earlier run was interrupted while it updated the object. The revision then changes even if the host is
   * already up to date, so that dependents do not miss the change.
   */
  readonly unsettled?: boolean;
  /**
   * The sorted list of referenced instances that this plan updates or replaces. It is absent if the caller cannot
   * determine them.
   */
  readonly dependencies?: readonly DependencyChange[];
  /**
   * The sensitive paths of `config` in addition to those in the schema. Only callers that track marks can supply them.
   */
  readonly sensitivePaths?: readonly Path[];
  /** The configured `ssh` block for a destroy, if it is known. See {@link ApplyRequest.login}. */
  readonly login?: Value;
  /** Whether a destroy leaves the object on the host regardless of `on_remove`. Defaults to false. */
  readonly forgets?: boolean;
  /**
   * Whether more destroys may be planned after this one, so that the list of removals is incomplete. Defaults to false.
   */
  readonly mayFollow?: boolean;
}

export interface PlanResponse {
  readonly planned: Value;
  /**
   * The attributes whose change forces replacement. If there are any, the caller plans again with a null prior object.
   */
  readonly requiresReplace: readonly Path[];
  readonly private: Uint8Array;
  readonly diagnostics: readonly Diagnostic[];
  readonly decision: Decision;
  /** Whether the change was planned without reading the host because the host was unreachable. Defaults to false. */
  readonly unseen?: boolean;
  /** The canonical names of the object, if the plan read the host and they differ from the planned names. */
  readonly realNames?: RealNames;
}

/** A request to check whether the object of a planned create already exists. */
export interface ExistingObjectRequest {
  readonly type: string;
  /** The configured object that was planned. It must be wholly known. */
  readonly config: Value;
  /** The planned object from the plan response. */
  readonly planned: Value;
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
  /**
   * The name that identifies the instance across runs, if it is known. It is used to find commands that an earlier run
   * left running.
   */
  readonly instance?: string;
  /** The configured `ssh` block, if it is known. A delete uses it to log in instead of the stored block. */
  readonly login?: Value;
  /**
   * Whether the object contains sensitive values beyond those that the schema declares. Output from the host may then
   * contain those values, so it is omitted from diagnostics. Only callers that track marks can set this. Defaults to
   * false.
   */
  readonly sensitive?: boolean;
  /**
   * The sensitive paths of `planned`, or of `prior` for a delete, in addition to those in the schema. Their values are
   * masked in logs.
   */
  readonly sensitivePaths?: readonly Path[];
  /**
   * The changes that caused an update, with all values now known. Changes that were unknown during planning are always
   * included. If this is absent, the provider computes the edits again and assumes no dependencies.
   */
  readonly update?: {
    readonly changes: readonly PropertyChange[];
    readonly dependencies: readonly DependencyChange[];
    /** The additional sensitive paths of the object. See {@link PlanRequest.sensitivePaths}. */
    readonly sensitivePaths: readonly Path[];
  };
  /**
   * The private state of a replaced instance whose object was left on the host for this create to take over. It tells
   * the new instance whether Conn3x originally created the object.
   */
  readonly inheritedPrivate?: Uint8Array;
  /** Whether the approved plan adopts an existing object. The apply then fails if the object is missing. Default: false. */
  readonly adopts?: boolean;
  /** Whether a removal leaves the object on the host because another instance manages it. Defaults to false. */
  readonly keepsObject?: boolean;
  /**
   * Called with crash recovery data just before the host is changed.
   * For a create, it is called if the object or its containing file has appeared or disappeared since the plan. The
   * caller must save the argument in place of `plannedPrivate`.
   * For an update, it is called if the ID changes. The caller must then record the planned object as it would for a
   * create.
   */
  readonly onBegin?: (plannedPrivate: Uint8Array) => void;
  /**
   * Whether the caller has already run the preflight check (rule P5). If not, the provider runs it for each instance until
   * the first write to the host. Defaults to false.
   */
  readonly checked?: boolean;
  /**
   * Called once a handler has made its change and is only monitoring the result, so that the next handler can start.
   */
  readonly onWatching?: () => void;
  /**
   * The private data from the plan. With an external engine, it comes from the second plan that runs during the apply.
   */
  readonly plannedPrivate: Uint8Array;
}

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
  /** Whether the guards of a command step reported that it did not need to run. Defaults to false. */
  readonly idle?: true;
}

/**
 * The calls that apply adjacent creates and updates on one host in a few round trips. The plugin protocol has no
 * equivalent.
 */
export interface StepBatchCalls {
  /**
   * Returns the batch group of a resource, such as `files` or `users`. Adjacent steps in the same group can be
   * applied together. Returns undefined if the resource cannot be batched.
   */
  familyOf(type: string, planned: Value): string | undefined;
  /**
   * Applies as many requests from the start of the list as can be batched, which may be none. Stops at the first
   * failure.
   * @param requests requests of one family, in order, all with `checked` set
   */
  apply(requests: readonly ApplyRequest[], listener: StepBatchListener): Promise<void>;
}

/** The callbacks that report the progress of a step batch. */
export interface StepBatchListener {
  /**
   * Receives the number of requests in the batch, at most once and before any write. Returning false cancels the batch.
   */
  begin(count: number): Promise<boolean>;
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

/** Whether the object of a planned create already exists, and a hash of the names that the create would remove. */
export type ExistingObjectResponse = Pick<Decision, "found" | "removing">;

/**
 * A provider instance. Calls may run concurrently, and requests to the same host in the same event loop tick are sent
 * together.
 */
export interface Provider {
  readonly schema: ProviderSchema;
  /** Errors that leave the schema incomplete, such as a plug-in that cannot be loaded. */
  readonly problems?: readonly Diagnostic[];
  /** Validates the provider configuration without contacting a host. Unknown values are accepted. */
  validateProviderConfig(config: Value): readonly Diagnostic[];
  /**
   * Configures the provider. It must be called before any read, plan or apply, with a value of the provider schema's
   * type.
   */
  configure(config: Value): readonly Diagnostic[];
  /** Validates the configuration of a resource without contacting a host. Unknown values are accepted. */
  validateResourceConfig(type: string, config: Value): readonly Diagnostic[];
  /** Validates the configuration of a data source without contacting a host. Unknown values are accepted. */
  validateDataConfig(type: string, config: Value): readonly Diagnostic[];
  readData(request: DataSourceReadRequest): Promise<DataSourceReadResponse>;
  /** Converts a stored object (JSON text of any schema version) to a value of the current schema. */
  upgradeState(
    type: string,
    version: number,
    json: string,
  ): { readonly value?: Value; readonly diagnostics: readonly Diagnostic[] };
  readResource(request: ReadRequest): Promise<ReadResponse>;
  planResource(request: PlanRequest): Promise<PlanResponse>;
  /**
   * Registers an instance for which `planResource` is not called, because it comes from a saved plan or is not
   * targeted. This prevents the apply from deleting list items, such as SSH keys, that the instance still declares. No
   * host is contacted.
   */
  recordUnplanned?(request: PlanRequest, planned: Value): void;
  /**
   * Repeats the plan's read of the host to check whether the object of a planned create exists now (rule P5). An object that
   * cannot be read counts as missing.
   */
  findExistingObject(request: ExistingObjectRequest): Promise<ExistingObjectResponse>;
  applyResource(request: ApplyRequest): Promise<ApplyResponse>;
  /** The calls for step batches. If they are absent, each instance is applied separately. */
  readonly stepBatches?: StepBatchCalls;
  /**
   * Imports the existing object that an import ID identifies.
   * @param login the `ssh` block of the target instance, without marks, if it is known to the engine
   */
  importResource(
    type: string,
    id: string,
    login?: Value,
  ): Promise<{ readonly imported: readonly ImportedInstance[]; readonly diagnostics: readonly Diagnostic[] }>;
  /** Signals running calls to stop at the next safe point, and prevents new changes from starting. */
  stop(): void;
  /** Closes all connections. */
  close(): Promise<void>;
}

/**
 * @module The untyped interface through which the provider calls a kind (resource type). It is not implemented by hand:
 * `defineStep` and `defineAction` build it from a typed definition, and `src/plugins` builds it for a plug-in program.
 *
 * The objects that are passed in contain every schema attribute. Unset attributes are null, and no defaults are
 * applied.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ChangeContext, ChangeHookInput } from "../../revision/decide-instance-action.ts";
import type { FileDiff } from "../../revision/file-diff.ts";
import type { ChangeAction, ContentChange } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { ManagedEntryTrackingHooks } from "../../values/schema/managed-entry-tracking.ts";
import type { ResourceSchema, Show } from "../../values/schema/schema.ts";
import type { Claim, ImplicitParent, PathClaim } from "./claim.ts";
import type { DriftDescriptionHooks } from "./drift-descriptions.ts";
import type { FactQuery, FollowUpFactQuery, ReadResult, RealNames } from "./fact-query.ts";
import type { DeliveryHooks } from "./later-edits.ts";
import type { LocalTree, LocalTreeRequest } from "./local-tree.ts";
import type { CommandResponse, Operation } from "./operation.ts";
import type { DataLossDeclaration, PlanContext, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { UntypedPlanDisplayHooks } from "./plan-display.ts";
import type { UntypedStepBatchHooks } from "./step-batch.ts";
import type { FileEdit } from "./text/file-edit.ts";

/** Computes a resource's `id`, which identifies the managed object on the host and appears in messages. */
export interface InstanceIdBuilder {
  /** The attributes that the id is built from. The id is known as soon as all of them are known. */
  readonly from: readonly string[];
  readonly of: (object: PlainObject) => string;
  /**
   * Returns a canonical ID that is the same however the configuration names the object, such as a database that is
   * reached through different addresses. Different objects must have different canonical IDs.
   *
   * @param facts the data that was read from the host
   */
  readonly canonical?: (object: PlainObject, facts: unknown) => string;
  /**
   * Returns another ID that a different step could use for the same object, or undefined if no such ID is known. If a
   * step with that ID exists, destroying this step leaves the object on the host. The overlap is not reported as a
   * conflict.
   */
  readonly equivalent?: (object: PlainObject) => string | undefined;
  /**
   * Returns a secondary identifier, such as a file system UUID, if the object has one. Destroying this step leaves the
   * object on the host if another step manages an object with the same identifier. This is not reported as a conflict,
   * because cloned disks share a UUID.
   */
  readonly alias?: (facts: unknown, object: PlainObject) => string | undefined;
  /**
   * Estimates the canonical ID from the settings alone, without reading the host. If another step has the same ID,
   * destroying this step does not delete the data.
   */
  readonly presumed?: (object: PlainObject) => string;
}

export type { PlanContext, PlannedRemovals, SideEffects };

/** The result of reading a file on the controller that a setting refers to. */
export type LocalFile =
  | {
      readonly state: "file";
      readonly sha256: string;
      readonly size: number;
      /** The content of the file, if it is valid UTF-8 and small enough to show in a plan. */
      readonly text?: string;
    }
  | { readonly state: "unreadable"; readonly why: string };

/** Files on the controller, keyed by the path as it is written in the setting. */
export type LocalFiles = ReadonlyMap<string, LocalFile>;

/**
 * A prerequisite for applying a step: a user or group must exist, or the host must have enough free disk space.
 *
 * @template F the data that is read from the host for the step
 */
export type Requirement<F = unknown> = AccountRequirement | DiskSpaceRequirement<F>;

/** A requirement that a user or group exists on the host. */
export interface AccountRequirement {
  readonly type: "user" | "group";
  readonly name: string;
  /** The name of the setting that refers to the user or group. */
  readonly attribute: string;
  /**
   * Whether the apply can succeed even if the user or group is missing. The plan then reports no error, and only warns
   * if the name looks like a typo.
   */
  readonly optional?: boolean;
}

/** A requirement for free disk space on the host. */
export interface DiskSpaceRequirement<F = unknown> {
  readonly type: "space";
  /** The path of the file that will occupy the space. */
  readonly path: string;
  readonly bytes: number;
  readonly attribute: string;
  /** Returns true if the file's current state on the host shows that no additional disk space is needed. */
  readonly isMet: (found: ReadResult<F>) => boolean;
}

/** The result of running a step's operations during an apply. */
export interface StepOperationsOutcome {
  /** Computed attributes that cannot be read back from the host, such as the output of a command. */
  readonly attributes: PlainObject;
  /** Whether the operations changed the host. If false, the step does not trigger its handlers. */
  readonly changed: boolean;
}

/** The properties that step and handler resource types have in common. */
interface ResourceTypeBase {
  /** The name of the block that selects this resource type inside a step or handler, such as `file`. */
  readonly name: string;
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  /**
   * An HCL example for the reference documentation and the `conn3x kinds` command. It omits the host list and SSH
   * settings.
   */
  readonly example?: string;
  readonly schema: ResourceSchema;
  readonly id: InstanceIdBuilder;
  /**
   * Returns the label that is shown after the step or handler type in a plan, such as `nginx reload`. Defaults to the
   * resource ID.
   */
  readonly title?: (object: PlainObject) => string;
  /** Options that control how the resource is displayed in plan output. */
  readonly shown?: UntypedPlanDisplayHooks;
  /** Performs validation that the schema cannot express. The configuration may still contain unknown values. */
  readonly check?: (config: PlainObject) => readonly Diagnostic[];
  /** The names of the settings whose values are paths of files on the controller. */
  readonly localFiles?: readonly string[];
  /**
   * Returns the directory on the controller that must be read during planning, or undefined if its path is not known
   * yet.
   */
  readonly localTree?: (config: PlainObject) => LocalTreeRequest | undefined;
  /** Customises the plan by setting computed values, rejecting a change or forcing replacement. */
  readonly plan?: (diff: ResourceDiff, local: LocalFiles, tree?: LocalTree) => void;
  /**
   * Chooses the planned action for an existing resource. By default, changing an identifying setting such as `path`
   * forces replacement, and any other change is an in-place update.
   */
  readonly changed?: (request: ChangeHookInput) => ChangeAction;
}

/**
 * A resource type whose objects can be read back from a host, such as a file or a package. `F` is the type of the data
 * that is read, and `S` is the type of the lookup key, such as a path.
 */
export interface StepKind<F, S extends Plain = string> extends ResourceTypeBase {
  readonly role: "step";
  /**
   * The external program that implements this resource type, if it is a plug-in. The provider does not trust such a
   * program, so it reads the host again after a removal and after a report that nothing needed changing.
   */
  readonly program?: string;
  /** Defined if the step only reads its host, as `stat` does (rule L1). */
  readonly liveRead?: {
    /** The names of the attributes that hold the results. */
    readonly results: readonly string[];
    /** Returns the paths on which the results depend, or undefined if any change can affect them. */
    readonly listWatchedPaths: (object: PlainObject) => readonly string[] | undefined;
  };
  readonly facts: FactQuery<F, S>;
  readonly followUp?: FollowUpFactQuery<F>;
  /** Defined if later steps may edit the files that the step delivers. */
  readonly delivery?: DeliveryHooks<PlainObject, F>;
  /**
   * Converts the data read from the host into refreshed setting values. If a value on the host is equivalent to the
   * stored value, the stored value is kept to avoid a spurious diff.
   */
  readonly observe: (facts: F, object: PlainObject) => PlainObject;
  /** Returns the warnings that every refresh reports, such as another file that overrides the declared value. */
  readonly refreshWarnings?: (facts: F, object: PlainObject) => readonly Diagnostic[];
  /** Describes drift in plain sentences for attributes whose raw value, such as a hash, would not help the user. */
  readonly differences?: DriftDescriptionHooks<F>;
  /**
   * Returns the exact values that the settings resolve to on the host, such as a package's full version. See
   * `AttributeOptions.fits`.
   */
  readonly exact?: (facts: F, observed: PlainObject) => Readonly<Record<string, string | null>>;
  /**
   * Returns the lower-case hexadecimal SHA-256 of a write-only setting's value on the host, or undefined if it cannot
   * be determined. If the host only stores a derived value, such as a salted hash, any string that changes with that
   * value is sufficient. A refresh compares the result with the one from the last apply.
   */
  readonly fingerprint?: (facts: F, name: string) => string | undefined;
  /** See `ReadHooks.secretCandidates`. */
  readonly secretCandidates?: (facts: F, object: PlainObject) => readonly Plain[];
  /**
   * Returns whether the object found on the host is the managed resource. For example, a directory at the path of a
   * managed file is not. Defaults to true.
   *
   * @param wasCreated whether Conn3x created the object. It is false if the object was adopted or has yet to be
   *   created.
   */
  readonly exists?: (facts: F, object: PlainObject, wasCreated?: boolean) => boolean;
  /**
   * Returns whether the host may be in a temporary state that it will roll back automatically, such as an unconfirmed
   * sshd change. If so, a refresh keeps the prior state.
   */
  readonly isUnconfirmed?: (facts: F) => boolean;
  /**
   * Converts an import ID into settings. Leave it unset if the resource cannot be identified by a single string.
   *
   * @param identity the import ID from its first slash onwards: either an absolute path or `/NAME`
   */
  readonly imported?: (identity: string) => PlainObject;
  /**
   * The expected import ID format to show in error messages, such as `NAME or USER/NAME`. Defaults to the upper-case
   * name of the first attribute in the ID.
   */
  readonly importForm?: string;
  /**
   * Returns whether any part of the object exists on the host, which affects the wording of the plan. Defaults to
   * {@link exists}.
   */
  readonly isPresent?: (facts: F) => boolean;
  /** See `ReadHooks.hasRemains`. */
  readonly hasRemains?: (facts: F) => boolean;
  /**
   * Whether destroying the resource leaves the object on the host unless the user sets `on_remove = "delete"`. Defaults
   * to false.
   */
  readonly keepsByDefault?: boolean;
  /**
   * Detects problems during planning that would make the apply fail. Errors are only reported if no earlier change to
   * the host in the same run could resolve them. The object may contain unknown values.
   */
  readonly planCheck?: (
    object: PlainObject,
    found: ReadResult<F>,
    context?: PlanContext,
  ) => readonly Diagnostic[];
  /**
   * Returns the indirect effects of a change so that the plan can show them, such as conflicting packages that an
   * installation removes.
   */
  readonly sideEffects?: (
    facts: F,
    object: PlainObject,
    removals: PlannedRemovals,
    changes?: PlanContext["changes"],
  ) => SideEffects | undefined;
  /**
   * Describes when a change destroys data, so that the plan can warn about it. Set it for resources such as databases
   * and volumes.
   */
  readonly dataLoss?: DataLossDeclaration<F>;
  /** Whether a change usually runs a slow script. See `ExecutionHooks.hasSlowOperations`. */
  readonly hasSlowOperations?: boolean;
  /** Whether a failed create is resumed instead of replaced. See `RemovalHooks.resumesFailedCreate`. */
  readonly resumesFailedCreate?: boolean;
  /** Returns the ways in which deleting a stored object makes its host less secure. See `RemovalHooks.weakens`. */
  readonly weakens?: (prior: PlainObject) => readonly string[];
  /**
   * Returns a content change for the plan to show as a diff, if the content is not stored in a setting. Returns
   * undefined if there is no change or it cannot be shown.
   */
  readonly contents?: (facts: F, object: PlainObject, local: LocalFiles) => ContentChange | undefined;
  /**
   * Returns the lines that would change in the files that the step edits, or an empty list while a setting is unknown.
   *
   * @param getOperations returns the operations that apply or remove the object, whose unknown attributes are null
   */
  readonly diffFiles?: (
    facts: F,
    object: PlainObject,
    getOperations: (known: PlainObject) => readonly Operation[],
  ) => readonly FileDiff[];
  /**
   * Enables per-item tracking for a list resource, such as a list of SSH keys. Each item can then be adopted or moved
   * to another step individually.
   */
  readonly members?: ManagedEntryTrackingHooks<F>;
  /** Returns the objects that the step claims in addition to its ID and its paths. */
  readonly claims?: (object: PlainObject, realNames: RealNames | undefined) => readonly Claim[];
  /** See `OccupancyHooks.pathClaims`. */
  readonly pathClaims?: (object: PlainObject, realNames: RealNames | undefined) => readonly PathClaim[];
  /** Returns the objects that the step creates implicitly if they are missing, such as the section of an INI key. */
  readonly parents?: (object: PlainObject, facts: F) => readonly ImplicitParent[];
  /** Returns the last key segments of the objects that exist below the step's recursive claim. */
  readonly existingParts?: (facts: F) => readonly string[];
  /** Returns the paths that the step uses without occupying them. `facts` is undefined if the host was not read. */
  readonly otherPaths?: (object: PlainObject, facts: F | undefined) => readonly string[];
  /** Set if the step edits part of one file, and its facts are a `TextFile`. */
  readonly fileEdit?: FileEdit;
  /**
   * Returns the names of the objects that the step explicitly removes, such as packages with `state = "absent"`. Other
   * steps are then allowed to remove those objects as a side effect.
   */
  readonly removedNames?: (object: PlainObject) => readonly string[];
  /**
   * Returns the names that the step creates on the host, such as a user name, so that plan-time checks of later steps
   * do not report them as missing.
   */
  readonly provides?: (object: PlainObject) => readonly string[];
  /** The part of the host that the step can change. If it is undefined, the step can change anything. */
  readonly reach?: Reach;
  /** See `OccupancyHooks.involves`. */
  readonly involves?: (object: PlainObject, facts: F) => readonly string[] | undefined;
  /**
   * Returns settings that have the same effect as destroying the resource, such as `state = "absent"`, so that a
   * destroy can be validated during planning. If unset, destroys are not validated.
   */
  readonly removalSettings?: (prior: PlainObject) => PlainObject;
  /** Returns a check for anything that a removal would leave behind, such as a running unit whose file is deleted. */
  readonly leftover?: (prior: PlainObject) => HostCheck | undefined;
  /** Whether the plan calls {@link remove} to find out if a removal does nothing or is refused. Defaults to false. */
  readonly forecastsRemoval?: boolean;
  /** Returns the errors that the apply reports if an earlier step of the run starts to use the object. */
  readonly checkIfUsed?: (facts: F, object: PlainObject) => readonly Diagnostic[];
  /** Returns the plan lines that state which content a removal keeps or loses. */
  readonly describeRemoval?: (prior: PlainObject, facts: F, createdContainer: boolean) => readonly string[];
  /**
   * The optional computed settings that count as managed only if the user set them explicitly. If such a value was only
   * read from the host, hooks receive null for it in the prior state.
   */
  readonly explicitOnly?: readonly string[];
  /**
   * The settings that grant permission for an operation rather than describe the desired state. Editing them does not
   * always trigger an update, so hooks always receive their values from the current configuration.
   */
  readonly permissionOnly?: readonly string[];
  /**
   * Returns the names of existing objects that creating this resource will delete, such as purged files. The plan must
   * list them.
   */
  readonly removes?: (object: PlainObject, facts: F) => readonly string[];
  /** Returns the users, groups and disk space that the apply requires. The object may contain unknown values. */
  readonly needs?: (object: PlainObject, local: LocalFiles) => readonly Requirement<F>[];
  /**
   * Returns the computed attributes of a new resource that can already be determined during planning from the host's
   * current state.
   */
  readonly predict?: (
    found: ReadResult<F>,
    object: PlainObject,
    provided?: PlanContext["provided"],
  ) => PlainObject;
  /**
   * The settings that `operate` receives with the host's current value when their drift is ignored. Ignored settings
   * are normally passed as null, so list a setting here if null would be invalid or would select a default.
   */
  readonly inheritsHostValue?: readonly string[];
  /**
   * Returns a lock key, such as the path of an edited file. Applies with the same key on the same host run one at a
   * time.
   */
  readonly exclusive?: (object: PlainObject) => string;
  /**
   * Allows Conn3x's built-in engine to apply this step together with adjacent steps, which saves SSH round trips. If
   * unset, the step is applied on its own.
   */
  readonly batch?: UntypedStepBatchHooks<F>;
  /**
   * Returns the operations that bring the host to the desired state, or an empty list if it is up to date.
   *
   * @param desired the planned object, in which unknown values are null. In an update, its `drift.ignore` lists all
   *   externally managed settings, including those that drifted under `mode = "warn"`. Their values on the host must
   *   not change. They are null, even if they are required, unless {@link inheritsHostValue} lists them.
   * @param prior the stored object, or undefined if the object is being created
   * @param changing the changes that caused an update, with all values known
   */
  readonly operate: (
    desired: PlainObject,
    found: ReadResult<F>,
    prior?: PlainObject,
    changing?: ChangeContext,
    removals?: PlannedRemovals,
    createdPriorContainer?: boolean,
  ) => readonly Operation[];
  /**
   * Explains why the host is still not in the desired state after an apply that seemed to succeed. Returns complete
   * sentences, or undefined if the cause is unknown.
   */
  readonly explainMismatch?: (desired: PlainObject, after: ReadResult<F>, show: Show) => string | undefined;
  /**
   * Extracts results that cannot be read back from the host later, such as a command's output.
   *
   * @param responses the exit status and output of each operation that ran, in order
   */
  readonly outcome?: (
    desired: PlainObject,
    responses: readonly CommandResponse[],
    prior?: PlainObject,
  ) => StepOperationsOutcome;
  /**
   * Returns the service that this apply started, if any. A handler can skip restarting that service, because it has
   * just loaded its configuration.
   *
   * @param before the state of the resource on the host before the apply
   */
  readonly starts?: (
    desired: PlainObject,
    before: ReadResult<F>,
    after: F,
    prior?: PlainObject,
  ) => ServiceStart | undefined;
  /**
   * Returns whether creating the resource also creates the file or directory that contains it, such as the file that a
   * line is added to. The result is stored so that a destroy can clean that up too.
   */
  readonly createsContainer?: (found: ReadResult<F>) => boolean;
  /** Returns the absolute path of the object's container, or another name that identifies it within the kind. */
  readonly container?: (object: PlainObject) => string;
  /**
   * Returns the operations that remove the object, or an empty list if it no longer exists.
   *
   * @param prior the object as it was last applied
   * @param createdContainer whether Conn3x created the object's container
   * @param createdParents the serialized keys of the {@link parents} that Conn3x created
   * @param keepsDirectory whether the directory at the object's path must stay
   */
  readonly remove: (
    prior: PlainObject,
    found: ReadResult<F>,
    createdContainer?: boolean,
    removals?: PlannedRemovals,
    createdParents?: readonly string[],
    keepsDirectory?: boolean,
  ) => readonly Operation[];
}

/** A plan-time check that reads a different resource from the host, such as the service that a handler restarts. */
export interface HostCheck {
  /** The query to run. It is batched with the other queries of the same type for the host. */
  readonly kind: Pick<StepKind<unknown, Plain>, "type" | "facts">;
  /** The settings that identify the resource to read, such as a service name. */
  readonly object: PlainObject;
  /** The resource type that manages the object being checked, such as `conn3x_service`. */
  readonly about: string;
  /**
   * Converts the read result into diagnostics. Errors are only reported if the run changes nothing else on the host.
   *
   * @param removals the objects that instances of the type {@link about} will remove
   * @param provided returns the names that the planned steps of a resource type will create
   */
  readonly evaluate: (
    found: ReadResult<unknown>,
    removals: PlannedRemovals,
    provided?: PlanContext["provided"],
  ) => readonly Diagnostic[];
}

/**
 * Creates a plan-time {@link HostCheck}. TypeScript verifies that `evaluate` accepts the type of data that the query
 * returns.
 */
export const defineHostCheck = <F, S extends Plain, O>(
  kind: { readonly type: string; readonly facts: FactQuery<F, S, O> },
  {
    object,
    about,
    evaluate,
  }: {
    readonly object: NoInfer<O>;
    readonly about: string;
    readonly evaluate: (
      found: ReadResult<F>,
      removals: PlannedRemovals,
      provided?: PlanContext["provided"],
    ) => readonly Diagnostic[];
  },
): HostCheck => ({ kind, object, about, evaluate }) as unknown as HostCheck;

/** The service that a handler restarts or reloads. */
export interface ServiceRestart {
  /** Identifies the service across all steps and handlers, such as `service nginx`. */
  readonly serviceKey: string;
  /** True for a restart. False for a reload, which is redundant immediately after a restart. */
  readonly isRestart: boolean;
}

/** Records that a step has started a service that was previously stopped. */
export interface ServiceStart extends Pick<ServiceRestart, "serviceKey"> {
  /**
   * Whether the whole service, including its socket, was stopped before the step started it. If so, a handler does not
   * need to restart it.
   */
  readonly isComplete: boolean;
}

/**
 * The resource type of a handler, such as a service restart. Creating an instance runs its operations, and there is
 * nothing to refresh (rules C9, C10).
 */
export interface ActionKind extends ResourceTypeBase {
  readonly role: "action";
  /**
   * Returns the service that the handler restarts or reloads, so that redundant restarts can be skipped. It is defined
   * only for handlers that have no other effect.
   */
  readonly renewal?: (desired: PlainObject) => ServiceRestart;
  /**
   * Returns a plan-time check for the handler, such as verifying that its service exists. Returns undefined if there is
   * nothing to check or the settings are still unknown.
   */
  readonly planCheck?: (desired: PlainObject) => HostCheck | undefined;
  /**
   * Returns the operations to run on the host when the handler is triggered.
   *
   * @param started set if a step has just started the handler's service and the host has not changed since then
   */
  readonly run: (desired: PlainObject, started?: ServiceStart) => readonly Operation[];
  /**
   * Like `run`, but separates the operations that make the change from those that monitor the result. The next handler
   * of the same type can then start without waiting for the monitoring.
   */
  readonly runInParts?: (
    desired: PlainObject,
    started: ServiceStart | undefined,
  ) => Readonly<Record<"run" | "watch", readonly Operation[]>> | undefined;
  /** Returns the operations of the handler's `verify` blocks, which run after the action. */
  readonly verify?: (desired: PlainObject) => readonly Operation[];
}

/** The resource type of a step that only reads its host. */
export type LiveReadKind = StepKind<unknown, Plain> & Required<Pick<StepKind<unknown, Plain>, "liveRead">>;

/** Checks whether a resource type only reads its host, as `stat` does. */
export const isLiveRead = (kind: Pick<Kind, "role"> | undefined): kind is LiveReadKind =>
  kind !== undefined && "liveRead" in kind;

/** Any resource type that implements a step or a handler. */
export type Kind = StepKind<unknown, Plain> | ActionKind;

/**
 * The input for generating a resource type's reference page. It also covers step types such as `template`, which
 * compile to another resource type.
 */
export interface KindReference extends Pick<Kind, "role" | "name" | "type" | "schema" | "example"> {
  /**
   * For a step type such as `template` that compiles to another resource type, describes how the generated resource
   * differs from the step.
   */
  readonly compiledAs?: string;
}

/**
 * The part of a host that a kind can change.
 *
 * - `paths`: the paths in its settings, their contents and their missing parent directories. A kind without paths
 *   changes nothing.
 * - `accounts`: the account that its ID names, and the files of that account.
 * - `containers`: the containers, networks and volumes that it claims, and anything outside the container engine.
 * - `software`: the packages that its ID lists, those that `involves` returns, and anything that is not a package.
 * - `configuration`: anything except which packages are installed or held.
 * - `repositories`: the same as `configuration`, but it also changes which packages are available.
 */
export type Reach = "paths" | "accounts" | "containers" | "software" | "configuration" | "repositories";

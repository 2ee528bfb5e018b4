/**
 * @module The untyped interface through which the provider calls a kind (resource type). It is not implemented by hand:
 * `defineStep` and `defineAction` build it from a typed definition, and `src/plugins` builds it for a plug-in program.
 *
 * The objects that are passed in contain every schema attribute. Unset attributes are null, and no defaults are
 * applied.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ChangeContext, ChangeHookInput } from "../../revision/decide-instance-action.ts";
import type { ChangeAction, ContentChange } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { EntryTrackingHooks } from "../../values/schema/entry-tracking.ts";
import type { ResourceSchema, Show } from "../../values/schema/schema.ts";
import type { DifferenceHooks } from "./differences.ts";
import type { FactQuery, FollowUpQuery, ReadResult } from "./fact-query.ts";
import type { LocalTree, LocalTreeRequest } from "./local-tree.ts";
import type { CommandResponse, Operation } from "./operation.ts";
import type { DataLoss, PlanContext, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { PlanDisplay } from "./plan-display.ts";
import type { StepBatching } from "./step-batch.ts";

/** Computes the `id` of an instance, which identifies its object on the host and names it in messages. */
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
   * Returns an alternative ID under which another step could manage the same object, or undefined if there is none or
   * it is unknown. If another step has that ID, removing this step keeps the object. No conflict is reported.
   */
  readonly equivalent?: (object: PlainObject) => string | undefined;
  /**
   * Returns a secondary identifier, such as a file system UUID, or undefined if there is none. If another step's object
   * has the same one, removing this step keeps the object. No conflict is reported, because clones share the
   * identifier.
   */
  readonly alias?: (facts: unknown, object: PlainObject) => string | undefined;
  /**
   * Guesses the {@link canonical} ID when the host has not been read. If the guess matches another step, removing this
   * step does not delete the data.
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
 * A requirement that the host must meet before an object can be applied: a user, a group or free disk space.
 *
 * @template F the facts about the object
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
  /** Returns whether the object's facts show that no additional space is needed. */
  readonly isMet: (found: ReadResult<F>) => boolean;
}

/** The result of the operations of an apply. */
export interface OperationOutcome {
  /** Computed attributes that cannot be read back from the host, such as the output of a command. */
  readonly attributes: PlainObject;
  /** Whether the operations changed the host. If not, the instance keeps its revision. */
  readonly changed: boolean;
}

/** The properties that step and handler resource types have in common. */
interface KindBase {
  /** The name of the kind's block in a step or handler, such as `file`. */
  readonly name: string;
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  /**
   * A formatted HCL example for the reference and `conn3x kinds`. It contains a circuit's blocks without the hosts and
   * login.
   */
  readonly example?: string;
  readonly schema: ResourceSchema;
  readonly id: InstanceIdBuilder;
  /** Returns the label that follows the kind's name in a plan, such as `nginx reload`. Defaults to the id. */
  readonly title?: (object: PlainObject) => string;
  /** Options for displaying the object in a circuit plan. */
  readonly shown?: PlanDisplay;
  /** Validates rules that the schema cannot express. It must accept unknown values. */
  readonly check?: (config: PlainObject) => readonly Diagnostic[];
  /** The names of the settings whose values are paths of files on the controller. */
  readonly localFiles?: readonly string[];
  /** Returns the directory on the controller to read for {@link plan}, or undefined while its path is unknown. */
  readonly localTree?: (config: PlainObject) => LocalTreeRequest | undefined;
  /** Customises the plan by setting computed values, rejecting a change or forcing replacement. */
  readonly plan?: (diff: ResourceDiff, local: LocalFiles, tree?: LocalTree) => void;
  /**
   * Chooses the action for an existing object. By default, an identity change forces replacement and any other change
   * is an update.
   */
  readonly changed?: (request: ChangeHookInput) => ChangeAction;
}

/**
 * A resource type whose objects can be read back from a host, such as a file or a package. `F` is the type of the data
 * that is read, and `S` is the type of the lookup key, such as a path.
 */
export interface StepKind<F, S extends Plain = string> extends KindBase {
  readonly role: "step";
  /**
   * The external program that implements this resource type, if it is a plug-in. The provider does not trust such a
   * program, so it reads the host again after a removal and after a report that nothing needed changing.
   */
  readonly program?: string;
  readonly facts: FactQuery<F, S>;
  readonly followUp?: FollowUpQuery<F>;
  /**
   * Converts the facts into refreshed setting values. If a value on the host is equivalent to the one in `object`, the
   * latter is kept to avoid a spurious diff.
   */
  readonly observe: (facts: F, object: PlainObject) => PlainObject;
  /** Produces readable descriptions of drift for attributes whose values explain little, such as a digest. */
  readonly differences?: DifferenceHooks<F>;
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
  /**
   * Returns whether the facts describe this object rather than a different object in its place. Defaults to true.
   *
   * @param wasCreated whether Conn3x created the object. It is false if the object was adopted or has yet to be
   *   created.
   */
  readonly exists?: (facts: F, object: PlainObject, wasCreated?: boolean) => boolean;
  /**
   * Returns whether the facts may reflect an unconfirmed change that the host will roll back. If so, a refresh keeps
   * the stored object.
   */
  readonly isUnconfirmed?: (facts: F) => boolean;
  /**
   * Converts an import ID into settings. Kinds whose objects cannot be identified by a single string leave it unset.
   *
   * @param identity the part of the import ID from the first slash: either a path, or a slash followed by a name
   */
  readonly imported?: (identity: string) => PlainObject;
  /**
   * The import ID format for error messages, such as `NAME or USER/NAME`. Defaults to the id's first attribute in upper
   * case.
   */
  readonly importForm?: string;
  /**
   * Returns whether any part of the object exists on the host, which affects the wording of the plan. Defaults to
   * {@link exists}.
   */
  readonly isPresent?: (facts: F) => boolean;
  /** Whether removing an instance leaves the object on the host unless `on_remove` is `delete`. Defaults to false. */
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
  /** Returns the side effects on objects that the step does not name, so that the plan can show them. */
  readonly sideEffects?: (
    facts: F,
    object: PlainObject,
    removals: PlannedRemovals,
  ) => SideEffects | undefined;
  /** Set for kinds whose objects contain data, such as a database or a volume. */
  readonly dataLoss?: DataLoss<F>;
  /**
   * Returns a content change for the plan to show as a diff, if the content is not stored in a setting. Returns
   * undefined if there is no change or it cannot be shown.
   */
  readonly contents?: (facts: F, object: PlainObject, local: LocalFiles) => ContentChange | undefined;
  /**
   * Enables per-item tracking for a list resource, such as a list of SSH keys. Each item can then be adopted or moved
   * to another step individually.
   */
  readonly members?: EntryTrackingHooks<F>;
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
  /**
   * Returns settings that are equivalent to removing the object, such as `state = "absent"`, so that {@link planCheck}
   * can also check a destroy. If unset, destroys are not checked.
   */
  readonly removalSettings?: (prior: PlainObject) => PlainObject;
  /** Returns a check for anything that a removal would leave behind, such as a running unit whose file is deleted. */
  readonly leftover?: (prior: PlainObject) => HostCheck | undefined;
  /**
   * The optional computed settings that only count as managed if the user configured them. If a value was merely read
   * from the host, {@link planCheck}, {@link operate} and {@link remove} receive null for it in the prior object.
   */
  readonly explicitOnly?: readonly string[];
  /**
   * The settings that only allow an operation and are not part of the desired state. Editing one may not cause an
   * update, so hooks always receive the value from the configuration.
   */
  readonly permissionOnly?: readonly string[];
  /** Returns the names of other objects that are deleted when this object is created. The plan must show them. */
  readonly removes?: (object: PlainObject, facts: F) => readonly string[];
  /** Returns the users, groups and disk space that the apply requires. The object may contain unknown values. */
  readonly needs?: (object: PlainObject, local: LocalFiles) => readonly Requirement<F>[];
  /** Returns the computed attributes of a new object that can already be determined from the facts. */
  readonly predict?: (found: ReadResult<F>, object: PlainObject) => PlainObject;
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
   * Lets the embedded engine batch this step with adjacent steps to save round trips. If unset, the step is applied
   * separately.
   */
  readonly batch?: StepBatching<F>;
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
  ) => readonly Operation[];
  /**
   * Explains in complete sentences why the object still differs after its operations succeeded. Returns undefined if
   * the cause is unknown.
   */
  readonly explainMismatch?: (desired: PlainObject, after: ReadResult<F>, show: Show) => string | undefined;
  /**
   * Returns the result of the operations, for kinds whose results cannot be read back from the host.
   *
   * @param responses the responses to the operations that ran, in order
   */
  readonly outcome?: (
    desired: PlainObject,
    responses: readonly CommandResponse[],
    prior?: PlainObject,
  ) => OperationOutcome;
  /**
   * Returns the service that the apply started, which has therefore just read its configuration. Returns undefined if
   * nothing was started.
   *
   * @param before the read result that was passed to `operate`
   */
  readonly starts?: (
    desired: PlainObject,
    before: ReadResult<F>,
    after: F,
    prior?: PlainObject,
  ) => ServiceStart | undefined;
  /**
   * Returns whether creating the object also creates its container, such as the file for a line. The result is stored
   * for {@link remove}.
   */
  readonly createsContainer?: (found: ReadResult<F>) => boolean;
  /**
   * Returns the operations that remove the object, or an empty list if it no longer exists.
   *
   * @param prior the object as it was last applied
   * @param createdContainer whether Conn3x created the object's container
   */
  readonly remove: (
    prior: PlainObject,
    found: ReadResult<F>,
    createdContainer?: boolean,
    removals?: PlannedRemovals,
  ) => readonly Operation[];
}

/** A plan check that reads an object of another kind, such as the service that a handler restarts. */
export interface HostCheck {
  /** The query to run. It is batched with the other queries of the same type for the host. */
  readonly kind: Pick<StepKind<unknown, Plain>, "type" | "facts">;
  /** The object to read. */
  readonly object: PlainObject;
  /** The resource type of the kind that manages the checked objects. */
  readonly about: string;
  /**
   * Converts the read result into diagnostics. Errors are only reported if the run changes nothing else on the host.
   *
   * @param removals the objects that instances of the type {@link about} will remove
   */
  readonly evaluate: (found: ReadResult<unknown>, removals: PlannedRemovals) => readonly Diagnostic[];
}

/** Creates a {@link HostCheck}, and verifies at compile time that `evaluate` accepts the query's facts. */
export const defineHostCheck = <F, S extends Plain, O>(
  kind: { readonly type: string; readonly facts: FactQuery<F, S, O> },
  {
    object,
    about,
    evaluate,
  }: {
    readonly object: NoInfer<O>;
    readonly about: string;
    readonly evaluate: (found: ReadResult<F>, removals: PlannedRemovals) => readonly Diagnostic[];
  },
): HostCheck => ({ kind, object, about, evaluate }) as unknown as HostCheck;

/** The service that an action restarts or reloads. */
export interface ServiceRestart {
  /** A key that is the same for all actions on the service, such as `service nginx`. */
  readonly serviceKey: string;
  /** True for a restart. False for a reload, which is redundant immediately after a restart. */
  readonly isRestart: boolean;
}

/** A service that a step has started and that was not running before. */
export interface ServiceStart extends Pick<ServiceRestart, "serviceKey"> {
  /** Whether a restart would be redundant because no part of the service, such as its socket, was running before. */
  readonly isComplete: boolean;
}

/**
 * The resource type of a handler, such as a service restart. Creating an instance runs its operations, and there is
 * nothing to refresh (rules C9, C10).
 */
export interface ActionKind extends KindBase {
  readonly role: "action";
  /**
   * Returns the service that the action restarts or reloads. It is set if that is the only effect, so that redundant
   * runs can be skipped.
   */
  readonly renewal?: (desired: PlainObject) => ServiceRestart;
  /**
   * Returns a plan-time check for the handler, such as verifying that its service exists. Returns undefined if there is
   * nothing to check or the settings are still unknown.
   */
  readonly planCheck?: (desired: PlainObject) => HostCheck | undefined;
  /**
   * Returns the operations of the action.
   *
   * @param started set if this run has already started the action's service and has not changed the host since then
   */
  readonly run: (desired: PlainObject, started?: ServiceStart) => readonly Operation[];
  /**
   * Like `run`, but returns the final monitoring operations separately, so that the next handler of this kind need not
   * wait for them.
   */
  readonly runInParts?: (
    desired: PlainObject,
    started: ServiceStart | undefined,
  ) => Readonly<Record<"run" | "watch", readonly Operation[]>> | undefined;
}

/** A step kind or an action kind, with the type of its facts erased. */
export type Kind = StepKind<unknown, Plain> | ActionKind;

/**
 * The input for generating a resource type's reference page. It also covers step types such as `template`, which
 * compile to another resource type.
 */
export interface KindReference extends Pick<Kind, "role" | "name" | "type" | "schema" | "example"> {
  /** Describes how the compiled resource differs from the step, for a step type that compiles to another kind. */
  readonly compiledAs?: string;
}

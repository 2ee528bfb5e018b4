/**
 * @module The types of the step definition that is passed to `defineStep`.
 *
 * All type parameters are inferred. `S` is the settings schema, `F` is the data read from the host for one object (its
 * facts), and `Q` is the key that identifies the object in a query. `A` replaces `F` if the object does not exist. `N`
 * collects the setting names that the hooks return: see {@link ReturnedValues}.
 *
 * Hooks never perform I/O. They describe queries and operations as data, and Conn3x sends them to the host.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Script } from "../../host/shell/script.ts";
import type { Key } from "../../model/key.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { ChangeAction, ContentChange } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { Plain } from "../../values/plain-data.ts";
import type { Show } from "../../values/schema/schema.ts";
import type { Difference } from "./drift-descriptions.ts";
import type { FactQuery, ReadPurpose, ReadResult, RealNames } from "./fact-query.ts";
import type { HostCheck } from "./host-check.ts";
import type { DeliveryHooks } from "./later-edits.ts";
import type { LocalFiles, StoredInputs } from "./local-file.ts";
import type { LocalTree } from "./local-tree.ts";
import type { IsSetAccessor, ObjectRequest } from "./object-request.ts";
import type { OccupancyHooks } from "./occupancy-hooks.ts";
import type { AnsibleProbe, CommandResponse, Operation, Probe, Refusal } from "./operation.ts";
import type { Ownership } from "./ownership.ts";
import type { PlanContext, PlannedClaims, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { PlanDetail } from "./plan-display.ts";
import type { RequiredStart } from "./service-restart.ts";
import type { BatchStep, PreparedBatchStep } from "./step-batch.ts";
import type { EditedFiles } from "./text/file-diffs.ts";
import type { SecretFile } from "./text/secret-exposure.ts";
import type {
  Config,
  Desired,
  Displayed,
  PartialValues,
  Planned,
  SettingName,
  Settings,
  Stored,
  WithValidReferences,
} from "./typed-settings.ts";

/** The properties that the definitions of steps, handler actions and data sources have in common. */
export interface CommonDefinition<S> {
  /** The name of the block, in lower case with underscores. The resource type is `conn3x_NAME`. */
  readonly name: string;
  /** A one-paragraph Markdown description for the reference documentation. */
  readonly description: string;
  /**
   * An HCL example for the reference documentation and `conn3x kinds`. It omits the host list and the SSH connection
   * settings.
   */
  readonly example?: string;
  /** The settings and computed attributes. Conn3x adds the common ones, such as `when`, `revision` and `ssh`. */
  readonly settings: S & NoInfer<WithValidReferences<S>>;
  /**
   * Set it if the kind only works on a running system (rule D7). In an image, `skip` records an instance without running
   * it, which suits events such as a restart. `refuse` fails the plan, which suits objects such as a database.
   */
  readonly inImage?: "skip" | "refuse";
  /**
   * Validates rules that involve several settings, without access to a host. To validate a single setting, use its
   * `check` option.
   */
  readonly validate?: (request: ValidateRequest<NoInfer<S>>) => Problems;
}

/** The definition of a resource type whose objects can be read, changed and deleted on a host. */
export interface StepDefinition<S, F, Q extends Plain, A, N extends string = never>
  extends CommonDefinition<S> {
  /** Declares which objects on the host a step manages, so that conflicts between steps can be detected. */
  readonly occupies: OccupancyHooks<NoInfer<S>, NoInfer<F>>;
  /** Set it if the step waits while the host changes by itself, or renames it, so that earlier facts may be out of date (rule L2). */
  readonly awaitsHost?: true;
  /** Describes how an object is read from the host. */
  readonly read: ReadHooks<NoInfer<S>, F, Q, A, N>;
  /** Returns the reasons why the object cannot be applied. A plan reports them as errors, and an apply stops before any change. */
  readonly preconditions?: (request: PreconditionRequest<NoInfer<S>, NoInfer<F | A>>) => Problems;
  /**
   * Returns an error if other users of the host can read a secret of the step once it is applied. The error refuses a
   * step that would write. If the object is already up to date, every plan reports it as a warning.
   * @internal
   */
  readonly findExposure?: (
    request: PreconditionRequest<NoInfer<S>, NoInfer<F | A>>,
  ) => Diagnostic | undefined;
  /**
   * Returns the file to which the step writes a secret, unless the step sets its mode. The provider reads the
   * permissions of the file and its directories, and treats a world-readable file like a result of `findExposure`.
   * @internal
   */
  readonly secretFile?: (
    request: ValidateRequest<NoInfer<S>> & IsSensitiveAccessor<NoInfer<S>>,
  ) => SecretFile | undefined;
  /** Hooks that customize and validate the plan, for example to force a replacement. */
  readonly plan?: PlanHooks<NoInfer<S>, NoInfer<F>, NoInfer<A>, N>;
  /** Returns the operations that create or update the object, or an empty list if it is up to date. */
  readonly apply: (request: ApplyRequest<NoInfer<S>, NoInfer<F | A>>) => readonly Operation[];
  /**
   * Returns the operations that delete the object, or an empty list if it no longer exists. Without this hook, removing
   * a step does not change the host.
   */
  readonly delete?: (request: DeleteRequest<NoInfer<S>, NoInfer<F | A>>) => readonly Operation[];
  /** Controls the defaults and checks that apply when a step is removed from the configuration. */
  readonly removal?: RemovalHooks<NoInfer<S>, NoInfer<F>, N>;
  /** Hooks that parse an import ID. Define them to support importing existing objects. */
  readonly import?: ImportHooks<NoInfer<S>, N>;
  /** Lets later steps edit the files that the step delivers. The kind must also declare `later_edits`. */
  readonly delivery?: DeliveryHooks<Planned<NoInfer<S>>, NoInfer<F>>;
  /** Adjusts how plans display the object. */
  readonly display?: DisplayHooks<NoInfer<S>>;
  /** Controls how the operations are batched and how their results are interpreted. */
  readonly execution?: ExecutionHooks<NoInfer<S>, NoInfer<F>, NoInfer<A>, N>;
}

/**
 * The values that a hook returns. TypeScript does not check the result of a callback for excess properties, so `defineStep` infers
 * the returned names as `N`, and this type rejects those that are not settings.
 */
export type ReturnedValues<S, N extends string> = PartialValues<S> & {
  readonly [K in N]?: K extends keyof S ? unknown : UnknownSettingNameMarker<K>;
};

/**
 * A marker type that cannot be satisfied. It exists so that the TypeScript error shows the name of the misspelled
 * setting.
 */
interface UnknownSettingNameMarker<Name> {
  readonly "~name": Name;
}

/** The diagnostics that a check returns. Undefined and an empty list both mean that the check passed. */
export type Problems = readonly Diagnostic[] | undefined;

/**
 * Adds `isIgnored` to a hook's input, so that the hook can distinguish settings in `drift.ignore` from unset settings.
 */
export interface IsIgnoredAccessor<S> {
  /**
   * Returns whether the setting is externally managed, for example because `drift.ignore` lists it. The hook does not
   * receive its configured value in that case.
   */
  readonly isIgnored: (name: SettingName<S>) => boolean;
}

/** Adds `isSensitive` to a hook's input. A refresh and a removal have no configuration, so their hooks lack it. */
export interface IsSensitiveAccessor<S> {
  /** Returns whether the configured value of a setting contains a sensitive value, such as a sensitive variable. */
  readonly isSensitive: (name: SettingName<S>) => boolean;
}

/** The input of {@link CommonDefinition.validate}. */
export interface ValidateRequest<S> extends IsSetAccessor<S> {
  readonly config: Config<S>;
}

/** The input of {@link ReadHooks.values}. */
export interface ReadRequest<S, F> extends IsSetAccessor<S>, IsIgnoredAccessor<S> {
  /**
   * The settings from the state. When the host is read again to verify an apply, these are the desired settings
   * instead.
   */
  readonly settings: Stored<S>;
  readonly facts: F;
  /**
   * Whether the object is being imported. During an import, only the settings parsed from the import ID have values.
   */
  readonly isImport: boolean;
}

/** The input of a hook in {@link ReadHooks.differences}. */
export interface DriftDescriptionRequest<S, F> {
  readonly expected: Displayed<S>;
  readonly found: Displayed<S>;
  /**
   * The data read from the host, and the expected settings. It is undefined if the data is unavailable or must not be
   * shown.
   */
  readonly host: { readonly facts: F; readonly settings: Stored<S> } | undefined;
}

/** The input of {@link ReadHooks.exists}. */
export interface ExistsRequest<S, F> extends ObjectRequest<S> {
  readonly facts: F;
  /** Whether Conn3x created the object. It is false if the object already existed or has not been created yet. */
  readonly wasCreated: boolean | undefined;
  /** Whether the object is being imported. */
  readonly isImport: boolean;
}

/**
 * Whether an object exists. There are two cases between true and false:
 *
 * - `empty`: the host has nothing to adopt or import, but the instance stays in the state, and `values` reports any
 *   difference as drift. An example is a package that is not installed.
 * - `remains`: the object is missing, but has left records on the host. If its step is removed, `delete` is still called.
 */
export type Existence = boolean | "empty" | "remains";

/** The input of {@link ReadHooks.onFailure}. */
export interface ReadFailureRequest<S> extends ObjectRequest<S> {
  /** The failed read. During planning, it is `notKnownYet` if the object's path or name is only known after apply. */
  readonly failure: Exclude<ReadResult<never>, { readonly state: "present" }>;
  readonly phase: "plan" | "apply" | "delete";
  /** The object from the state during an apply. It is undefined in the other phases, and if the object is being created. */
  readonly prior: Stored<S> | undefined;
  /**
   * Information about the rest of the run, such as the changes that other steps plan. It is only set during planning.
   */
  readonly context: PlanContext | undefined;
}

/**
 * The hooks for a second, possibly expensive query about one existing object. It is only sent if the first query's
 * facts are not sufficient.
 */
export interface FollowUpHooks<S, F> {
  /** Returns the follow-up request to send to the host, or undefined if the first query returned enough information. */
  readonly buildProbe: (
    request: ObjectRequest<S> & {
      readonly facts: F;
      readonly purpose: ReadPurpose;
      /**
       * Whether the read is for the plan or the apply of the step's removal.
       * @internal
       */
      readonly isRemoval?: boolean;
    },
  ) => Probe | AnsibleProbe | undefined;
  /**
   * Parses the response to the follow-up request and merges it into the facts from the first query.
   * @throws ResponseError if the response is malformed
   */
  readonly parse: (request: { readonly response: CommandResponse; readonly facts: F }) => F;
}

/** The value of a write-only setting on a host. */
export type HostSecret =
  | {
      /**
       * The SHA-256 of the value in lower-case hexadecimal, or undefined if it cannot be determined. If the host only has
       * a derived value, such as a salted hash, it is any string that changes with that value.
       */
      readonly fingerprint: string | undefined;
    }
  | {
      /** The values that the step may have written, starting with the one that is in effect. A secret form requires them. */
      readonly candidates: readonly Plain[];
    };

/** The hooks that read an object from the host and convert the result into setting values. */
export interface ReadHooks<S, F, Q extends Plain, A, N extends string = never> {
  /** The query that reads all objects of this resource type from a host with a single script, and parses the output. */
  readonly query: FactQuery<F, Q, Planned<S>>;
  /**
   * The value that hooks receive as `facts` if the object does not exist, usually null. If this is omitted, a missing
   * object is treated as a read failure.
   */
  readonly absent?: A;
  readonly followUp?: FollowUpHooks<S, NoInfer<F>>;
  /**
   * Returns whether the managed object exists. Return false if only its container exists, such as a file without the
   * managed line, or if a different object is in its place. A step with `state = "absent"` counts as existing. So does
   * an object with a value that the settings cannot express, because Conn3x would otherwise delete it with the step.
   * Default: true.
   */
  readonly exists?: (request: ExistsRequest<S, NoInfer<F>>) => Existence;
  /**
   * Converts the facts into refreshed setting values. If the host's value is equivalent to the configured one, return
   * the configured form. Otherwise every refresh reports spurious drift.
   */
  readonly values: (request: ReadRequest<S, NoInfer<F>>) => ReturnedValues<S, N>;
  /**
   * Returns warnings about conditions that an apply cannot repair, such as another file that overrides the value. Every
   * refresh reports them, whereas {@link PlanHooks.check} runs only for an object that changes.
   */
  readonly warnings?: (request: ReadRequest<S, NoInfer<F>>) => Problems;
  /**
   * Describes drift in readable sentences for attributes that only summarise it, such as a digest or a boolean flag.
   * Plans, drift reports and errors show the sentences instead of the attribute. Return undefined to show the
   * attribute's values. Pass text from the host through `excerpt`, and never quote a secret.
   */
  readonly differences?: {
    readonly [K in keyof S]?: (
      request: DriftDescriptionRequest<S, NoInfer<F>>,
    ) => readonly Difference[] | undefined;
  };
  /**
   * Returns the exact values on the host that the observed settings resolve to, such as a package's full version. See
   * `AttributeOptions.fits`.
   */
  readonly exactNames?: (request: ReadRequest<S, NoInfer<F>>) => { readonly [K in keyof S]?: string | null };
  /** Returns the host's value of a write-only setting, so that a refresh can detect its drift. */
  readonly secret?: (request: {
    readonly settings: Stored<S>;
    readonly facts: NoInfer<F>;
    readonly setting: SettingName<S>;
  }) => HostSecret;
  /**
   * Returns the errors to report if the object cannot be read. In that case the other hooks are skipped and the host is
   * not changed. Defaults to `reportReadFailure` with the name of the resource type.
   */
  readonly onFailure?: (request: ReadFailureRequest<S>) => readonly (Diagnostic | Refusal)[];
}

/** The part of a hook's input that contains the data read from the host for one object. */
export interface FactsRequest<F> {
  readonly facts: F;
  /**
   * Maps each queried name to its canonical name on the host, such as a path with symbolic links resolved. Names that
   * are already canonical are omitted.
   */
  readonly realNames: RealNames | undefined;
}

/** The input of {@link StepDefinition.preconditions}. */
export interface PreconditionRequest<S, F>
  extends FactsRequest<F>,
    IsSetAccessor<S>,
    IsIgnoredAccessor<S>,
    IsSensitiveAccessor<S> {
  /**
   * The planned settings, which may contain unknown values during planning. An externally managed setting is null or
   * has its default value.
   */
  readonly planned: Planned<S>;
  /** The planned object with all values known, or undefined while a configured value is unknown. */
  readonly known: Desired<S> | undefined;
  /** The object from the state, or undefined if it is being created. */
  readonly prior: Stored<S> | undefined;
}

/** The part of a hook's input that contains the planned settings. */
export interface PlanRequest<S> extends IsSetAccessor<S> {
  readonly planned: Planned<S>;
  /** The planned object, or undefined while a configured value is unknown. Unknown computed attributes are null. */
  readonly known: Settings<S> | undefined;
  /** Whether the step's `when` condition is unknown, which means that the step may be skipped. */
  readonly mayBeSkipped: boolean;
}

/** The input of {@link PlanHooks.check}. */
export interface CheckRequest<S, F> extends PlanRequest<S>, FactsRequest<F>, IsIgnoredAccessor<S> {
  /** The object from the state, or undefined if it is being created. */
  readonly prior: Stored<S> | undefined;
  /**
   * Information about the rest of the run, such as the SSH connection settings and the changes that other steps plan on
   * the host.
   */
  readonly context: PlanContext | undefined;
  /** True if the `preconditions` hook passed. */
  readonly meetsPreconditions: boolean;
}

/** The diff between the prior state and the planned state. Defaults are not applied to its values. */
export type SettingsDiff<S> = ResourceDiff<S>;

/** The input of {@link PlanHooks.modify}. */
export interface ModifyRequest<S> {
  readonly diff: SettingsDiff<S>;
  /** The files on the controller that are referenced by settings with the `localFile` option. */
  readonly localFiles: LocalFiles;
  /** The contents of the directory in the setting with the `localDirectory` option. */
  readonly localTree: LocalTree | undefined;
}

/** The input of {@link PlanHooks.decide}. */
export interface DecideRequest<S> extends ChangeContext {
  /** The object as it was last applied, without drift. */
  readonly lastApplied: Stored<S>;
  /** The planned object. Each unknown value is replaced by the last applied value. */
  readonly planned: Stored<S>;
  /**
   * The action that Conn3x would plan without this hook. Unlike `lastApplied` and `planned`, it takes drift into
   * account.
   */
  readonly proposed: ChangeAction;
}

/** Hooks that run during a plan. */
export interface PlanHooks<S, F, A, N extends string = never> {
  /**
   * Modifies the plan by setting computed attributes, forcing a replacement or rejecting a change. It cannot access the
   * host, and is not called for deletions.
   */
  readonly modify?: (request: ModifyRequest<S>) => void;
  /**
   * Returns the action for an existing object: `none`, `update` or `replace`. It runs after {@link modify}, unless a replacement
   * is already required. While an edited value is unknown, `none` is planned as an update. Default: the proposed action.
   */
  readonly decide?: (request: DecideRequest<S>) => ChangeAction;
  /**
   * Returns warnings, and errors that only a plan reports. If the run changes other objects on the host, an earlier
   * step may resolve an error, so the error is dropped unless it is marked with `markPersistent` or `markBlocking`. The
   * same rule applies to `preconditions`.
   *
   * A kind without checks or side effects is not read again to plan an update. Define a check, even an empty one, to
   * have the plan report a failed read or a refused operation.
   */
  readonly check?: (request: CheckRequest<S, F | A>) => Problems;
  /**
   * Returns a check that reads other objects, after the step's own object has been read. For a removal, it receives the
   * result of `removal.asSettings` and no `prior`.
   * @internal
   */
  readonly checkRelated?: (
    request: Pick<CheckRequest<S, F>, "planned" | "facts" | "prior">,
  ) => HostCheck | undefined;
  /**
   * Returns the side effects to show in the plan, such as other packages that an installation removes. Return empty
   * lists if there are none.
   */
  readonly sideEffects?: (
    request: PlanRequest<S> &
      Pick<ChangeContext, "changes"> &
      Partial<Pick<CheckRequest<S, F>, "prior">> & {
        readonly facts: F;
        readonly removals: PlannedRemovals;
        readonly localFiles?: LocalFiles | undefined;
      },
  ) => (Omit<SideEffects, "removes"> & Partial<SideEffects>) | undefined;
  /** Returns changed content that no setting stores, for the diff. `wasCopied` is true if the old one came from a local file. */
  readonly contents?: (
    request: PlanRequest<S> & { readonly facts: F; readonly localFiles: LocalFiles },
    wasCopied: boolean,
  ) => ContentChange | undefined;
  /**
   * Returns the current content of the files that the step edits, by path. The plan then calls `apply` or `delete`
   * without running the operations, and shows the lines that they would change in these files.
   */
  readonly editedFiles?: (request: ObjectRequest<S> & { readonly facts: F }) => EditedFiles;
  /**
   * Returns the computed attributes of a new object that can already be determined from the facts. It is also called
   * for an update in which a `pinned` attribute is unknown.
   *
   * @param request.facts undefined if the object is absent or unreadable
   * @param request.plannedClaims see {@link PlannedClaims}
   */
  readonly predict?: (
    request: PlanRequest<S> & {
      readonly facts: F | undefined;
      readonly plannedClaims?: PlannedClaims | undefined;
    },
  ) => ReturnedValues<S, N>;
  /**
   * Returns the keys whose content decides the `pinned` attributes, such as the sources of an upgrade. If an earlier step
   * writes at or below one of them, a stored step is planned again like one whose last apply did not finish.
   */
  readonly choosesFrom?: (request: ObjectRequest<S>) => readonly Key[];
}

/** The input of {@link StepDefinition.apply}. */
export interface ApplyRequest<S, F>
  extends FactsRequest<F>,
    IsSetAccessor<S>,
    IsIgnoredAccessor<S>,
    IsSensitiveAccessor<S> {
  readonly desired: Desired<S>;
  /**
   * The object from the state. It is undefined if the object is being created, or if the step moves to another object
   * while another step still declares the previous one.
   */
  readonly prior: Stored<S> | undefined;
  /**
   * Returns whether a setting was set explicitly in the prior state. It returns false if the object is being created.
   */
  readonly wasSet: (name: SettingName<S>) => boolean;
  /** The configuration edits and changed dependencies that caused this update. */
  readonly changing: ChangeContext | undefined;
  /** The objects that other steps plan to remove from the same host. */
  readonly removals: PlannedRemovals | undefined;
  /** Which parts of the prior object Conn3x created, and which ones other steps still need. */
  readonly ownership: Ownership;
  /** The path on the host of the content that {@link ExecutionHooks.prefetch} has left for this apply, if any. */
  readonly prefetched?: string | undefined;
}

/** The input of {@link ExecutionHooks.prefetch}. */
export interface PrefetchRequest<S, F = unknown> {
  readonly desired: Desired<S>;
  readonly facts: F;
  /** An empty private directory on the host. Conn3x removes it after the step. */
  readonly directory: string;
  /** Whether earlier steps have yet to run. They may provide a prerequisite, such as a program, or change the content. */
  readonly followsChanges: boolean;
  /** Whether the object stays, and is only prefetched because a replacement reads it. It may already have its content. */
  readonly isUpdate: boolean;
}

/** The input of {@link StepDefinition.delete}. */
export interface DeleteRequest<S, F> extends FactsRequest<F>, IsSetAccessor<S> {
  /** The object as it was last applied. */
  readonly prior: Stored<S>;
  /** Which keys Conn3x created, such as the file that holds a line, and which ones other steps still need. */
  readonly ownership: Ownership;
  /** The objects that other steps plan to remove from the same host. */
  readonly removals: PlannedRemovals | undefined;
}

/**
 * Declares which changes permanently delete data, such as dropping a database. Every plan output format highlights
 * these changes.
 */
export interface DataLossHooks<S, F> {
  /**
   * The location of the data, which completes the phrase "all data in", such as `the database`. It must not contain a
   * setting's value.
   */
  readonly location: string;
  /** Returns whether destroying this resource causes data loss. Default: true. */
  readonly onDelete?: (request: { readonly prior: Stored<S> }) => boolean;
  /**
   * Returns whether creating or updating the object deletes data, as `state = "absent"` does. Default: false.
   *
   * @param request.facts undefined if the plan could not read the object
   */
  readonly onApply?: (request: ValidateRequest<S> & { readonly facts: F | undefined }) => boolean;
}

/** The hooks that apply when a step is removed from the configuration. */
export interface RemovalHooks<S, F, N extends string = never> {
  /**
   * Returns the settings that represent a deletion, such as `state = "absent"`. The plan runs its checks with these
   * settings.
   */
  readonly asSettings?: (request: Pick<DeleteRequest<S, F>, "prior" | "ownership">) => ReturnedValues<S, N>;
  /**
   * If the planned removals block the login, returns the claim keys of the planned objects that admit it again (rule X7), and
   * otherwise undefined. `delete` receives them as `removals.shown`, and must create them first. It requires `asSettings`.
   * @internal
   */
  readonly findSuccessors?: (
    facts: F,
    run: Pick<PlanContext, "login" | "plannedClaims">,
  ) => readonly string[] | undefined;
  /**
   * Returns a check for anything that the deletion would leave behind, such as a running unit whose file is deleted.
   */
  readonly checkLeftovers?: (request: { readonly prior: Stored<S> }) => HostCheck | undefined;
  /**
   * Returns the plan lines that state which content a deletion keeps or loses, such as `keeps /srv/a, because it was
   * modified on the host`. The plan shows them as side effects. The host is read with the purpose `plan_removal`.
   */
  readonly describe?: (
    request: Pick<DeleteRequest<S, F>, "prior" | "facts" | "ownership">,
  ) => readonly string[];
  /**
   * If true, the plan calls `delete` without running the operations. A removal without operations is then shown as a
   * change of the state only, and a refusal fails the plan. The host is read with the purpose `plan_removal`. Default: false.
   */
  readonly forecast?: boolean;
  /**
   * Returns whether a failed removal is only a warning. It applies only with `occupies.controllingUser`. Default: false.
   * @internal
   */
  readonly ignoresErrors?: (request: { readonly prior: Stored<S> }) => boolean;
  /**
   * If true, the file at the setting `path` stays if a package has claimed it, unless `on_remove` is `delete`. Default: false.
   * @internal
   */
  readonly keepsPackagedFile?: boolean;
  /** Declares when deleting the object loses data. Set it for objects such as databases and volumes. */
  readonly dataLoss?: DataLossHooks<S, F>;
  /**
   * Returns the ways in which deleting the object makes its host less secure, each as a sentence such as `Password
   * logins may be accepted again.` Plans group them into one warning. A sentence must not contain a setting's value.
   */
  readonly weakens?: (request: { readonly prior: Stored<S> }) => readonly string[];
  /**
   * Returns whether the step grants access that its removal must end (rule G4). The removal then calls `delete` even if the
   * object was adopted or is kept by default, unless `Ownership.keepsAccess` is set. For an object that is kept by default,
   * `delete` must only end the access unless `on_remove` is `delete`. Default: false.
   * @internal
   */
  readonly revokes?: (request: Pick<DeleteRequest<S, F>, "prior" | "ownership">) => boolean;
  /**
   * Like {@link weakens}, for the access that an account still gives after a removal that keeps it by default. The host is
   * read with the purpose `plan_removal`.
   */
  readonly leavesAccess?: (
    request: Pick<DeleteRequest<S, F>, "prior" | "facts" | "ownership"> & {
      readonly loginUser: string | undefined;
      readonly plannedClaims?: PlannedClaims | undefined;
    },
  ) => readonly string[];
}

/** The hooks that convert an import ID into settings. */
export interface ImportHooks<S, N extends string = never> {
  /**
   * The accepted import ID formats, such as `NAME or USER/NAME`, for use in error messages. Defaults to the upper-case
   * name of the first setting in `id.from`.
   */
  readonly format?: string;
  /**
   * Converts an import ID into settings.
   *
   * @param request.id the part of the import ID that follows the host: either a path, or a slash followed by a name
   */
  readonly parse: (request: { readonly id: string }) => ReturnedValues<S, N>;
}

/** Adjusts how a plan displays an object. */
export interface DisplayHooks<S> {
  /**
   * Returns the label that a plan shows after the step type, such as the path after `file`. Defaults to the resource's
   * `id`.
   */
  readonly title?: (request: { readonly settings: Displayed<S> }) => string;
  /**
   * Returns extra plan lines for changes that are not visible in the settings, such as the changed files in a directory
   * tree. `before` is empty for a new object.
   */
  readonly details?: (request: {
    readonly before: Displayed<S>;
    readonly after: Displayed<S>;
  }) => readonly PlanDetail[];
  /**
   * Returns the lines that the history records for a change, such as the versions of upgraded packages. The history has no
   * values of settings, so the lines must not quote any. Sensitive settings are unknown, and `before` is empty for a new object.
   */
  readonly history?: (request: {
    readonly before: Partial<Planned<S>>;
    readonly after: Planned<S>;
  }) => readonly string[];
  /** Returns the condition under which the step runs, such as `unless test -e /srv/done`, or an empty string. */
  readonly condition?: (request: { readonly settings: Displayed<S> }) => string;
  /**
   * Returns an explanation for drift that originates outside the host, such as `its branch has moved` for a Git
   * checkout.
   */
  readonly drift?: (request: { readonly settings: Displayed<S> }) => string | undefined;
  /** Returns a phrase for a removal that may not delete the object, such as `is removed if it is empty`. */
  readonly removal?: (request: { readonly settings: Displayed<S> }) => string | undefined;
}

/** The input of {@link BatchHooks.predict}. */
export interface BatchPredictRequest<S, F> {
  readonly step: BatchStep<F, Stored<S>>;
  /** The earlier steps in the batch that change the host, in order. They may have other resource types. */
  readonly earlier: readonly PreparedBatchStep[];
  /** The steps in `earlier` that have the same resource type as this step. */
  readonly earlierOfKind: readonly PreparedBatchStep<F, Stored<S>>[];
}

/**
 * Hooks for applying consecutive steps as one batch, which saves SSH round trips. The host is read once, before the
 * batch starts. A batch can also consist of removals, so
 * `predict` must go by the operations of the earlier steps.
 */
export interface BatchHooks<S, F> {
  /**
   * Returns the step's batch group, such as `files`. Adjacent steps in the same group are applied together. Returns
   * undefined if the step cannot be batched.
   */
  readonly group: (request: ValidateRequest<S>) => string | undefined;
  /** Predicts the read result after the earlier steps have run, or returns undefined if the host must be read again. */
  readonly predict: (request: BatchPredictRequest<S, F>) => ReadResult<F> | undefined;
  /**
   * Returns operations that do the work of all these steps at once. If the hook or its result is undefined, the operations
   * of each step run in order.
   */
  readonly merge?: (request: {
    readonly steps: readonly PreparedBatchStep<F, Stored<S>>[];
  }) => readonly Operation[] | undefined;
  /**
   * Whether `merge` also accepts removals, whose `desired` has the stored settings. Otherwise, a kind with that hook
   * removes its objects one at a time.
   */
  readonly mergesRemovals?: true;
}

/** The input of {@link ExecutionHooks.result}. */
export interface ResultRequest<S> {
  /** The settings that were applied. An externally managed setting is null or has its default value. */
  readonly settings: Stored<S>;
  /** The prior state, or undefined if this apply created the object. */
  readonly prior: Stored<S> | undefined;
  /** The responses to the operations that ran, in order. */
  readonly responses: readonly CommandResponse[];
  /** The causes of an update. */
  readonly changing?: ChangeContext | undefined;
}

/** The result of an apply that cannot be read back from the host. */
export interface ApplyResult<S, N extends string = never> {
  /** Computed attributes that cannot be read back from the host, such as the output of a command. */
  readonly attributes: ReturnedValues<S, N>;
  /**
   * Whether the apply changed the host. If false, the step's `revision` attribute, which triggers handlers, stays the
   * same.
   */
  readonly changed: boolean;
}

/** A read-only script that runs on a host at the end of the apply, after all handlers. */
export interface FinalCheck {
  readonly script: Script;
  /** Returns the warnings. It is called once, with the standard output of all checks that share this function. */
  readonly report: (
    results: readonly { readonly host: string; readonly output: string }[],
  ) => readonly Diagnostic[];
}

/** The hooks that control how the operations of an apply are batched and how their results are interpreted. */
export interface ExecutionHooks<S, F, A, N extends string = never> {
  readonly batch?: BatchHooks<S, F>;
  /**
   * Returns the operations that fetch and verify the content of a replacement before the old object is deleted (rule X14).
   * If they leave an entry named `content` in the directory, `apply` receives its path. Only the embedded engine calls it.
   */
  readonly prefetch?: (request: PrefetchRequest<S, F | A>) => readonly Operation[];
  /**
   * Returns the operations that verify the content that earlier steps have prefetched for the paths that a replacement reads.
   * Unlike {@link prefetch}, it is also called if settings are unknown. Those are null.
   *
   * @param directories the prefetch directories on the host, by the ID of their object
   * @internal
   */
  readonly verifyInputs?: (
    request: PrefetchRequest<S, F | A>,
    directories: ReadonlyMap<string, string>,
  ) => readonly Operation[];
  /** Derives the computed attributes, and whether the host changed, from the responses to the operations. */
  readonly result?: (request: ResultRequest<S>) => ApplyResult<S, N>;
  /**
   * Returns the names of a run and of this host in it, if the instance has to run together with those of other hosts.
   * @internal
   */
  readonly sharedRun?: (
    settings: Planned<S>,
  ) => { readonly run: unknown; readonly host: unknown } | undefined;
  /**
   * Returns the stored hashes of the files that the settings with `localInputs` name.
   * @internal
   */
  readonly storedInputs?: (prior: Stored<S>) => StoredInputs;
  /**
   * Returns the check that a successful step requests, if any. Only the embedded engine runs it, and not in shards.
   * @internal
   */
  readonly finalCheck?: (request: {
    readonly settings: Stored<S>;
    readonly facts: F;
    readonly changed: boolean;
  }) => FinalCheck | undefined;
  /** Returns the service that this apply started, if any, so that a handler can skip a redundant restart. */
  readonly started?: (request: {
    readonly settings: Stored<S>;
    readonly prior: Stored<S> | undefined;
    readonly before: F | A;
    readonly after: F;
  }) => RequiredStart | undefined;
  /**
   * Explains why the object is still not in the desired state after a successful apply. Returns complete sentences for
   * the error message, or undefined if the cause is unknown.
   */
  readonly explainMismatch?: (request: {
    readonly settings: Stored<S>;
    readonly after: ReadResult<F>;
    readonly show: Show;
  }) => string | undefined;
}

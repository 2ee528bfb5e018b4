/**
 * @module The definition of a step kind, as `defineStep` takes it.
 *
 * In this module, `S` is the type of the setting declarations, `F` the type of the facts about one object, `Q` the type of the
 * query's subject, and `A` the type that stands for the facts of an absent object. `N` collects the names in the
 * results of the hooks: see {@link ReturnedValues}. All of them are inferred.
 *
 * No hook performs I/O. A kind describes a query and operations as data, and Conn3x sends them to the host.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Changing } from "../../revision/decide.ts";
import type { ChangeAnswer, Contents } from "../../revision/decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { JsonObject } from "../../values/json/json-tree.ts";
import type { Plain } from "../../values/plain.ts";
import type { DerivedPath, Show } from "../../values/schema/schema.ts";
import type { Difference } from "./differences.ts";
import type { HostLook, LocalFiles, Need, Start } from "./kind.ts";
import type { LocalTree, LocalTreeRequest } from "./local-tree.ts";
import type { CommandAnswer, Operation, Question, Refusal } from "./operation.ts";
import type { PlanContext, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { FactQuery, Found, Look, RealNames } from "./reading.ts";
import type { DecidedStep, ReadStep } from "./series.ts";
import type { Detail } from "./shown.ts";
import type {
  Config,
  Desired,
  Displayed,
  Planned,
  ReferableName,
  SettingName,
  Settings,
  SomeValues,
  Stored,
  WithValidReferences,
} from "./typed-settings.ts";

/** The members that the definitions of steps, actions and data sources share. */
export interface CommonDefinition<S> {
  /** The name of the block, in lower case with underscores. The resource type is `conn3x_NAME`. */
  readonly name: string;
  /** One paragraph of Markdown for the reference. */
  readonly description: string;
  /** Formatted HCL for the reference and `conn3x kinds`: the blocks of a circuit, without its hosts and login. */
  readonly example?: string;
  /** The settings and computed attributes. Conn3x adds those that every kind has, such as `when`, `revision` and `ssh`. */
  readonly settings: S & NoInfer<WithValidReferences<S>>;
  /** Checks rules that involve several settings. It runs without a host. A single setting has its own `check`. */
  readonly validate?: (request: ValidateRequest<NoInfer<S>>) => Problems;
}

/** A kind whose objects exist on a host, where they can be read, changed and deleted. */
export interface StepDefinition<S, F, Q extends Plain, A, N extends string = never>
  extends CommonDefinition<S> {
  /** Describes which objects of the host a step manages. */
  readonly occupies: Occupancy<NoInfer<S>, NoInfer<F>>;
  /** Describes how an object is read from the host. */
  readonly read: ReadHooks<NoInfer<S>, F, Q, A, N>;
  /** Returns the reasons why the object cannot be applied. A plan reports them as errors, and an apply stops before any change. */
  readonly preconditions?: (request: PreconditionRequest<NoInfer<S>, NoInfer<F | A>>) => Problems;
  /** Adjusts and checks the plan. */
  readonly plan?: PlanHooks<NoInfer<S>, NoInfer<F>, NoInfer<A>, N>;
  /** Returns the operations that create or update the object, or none if it is up to date. */
  readonly apply: (request: ApplyRequest<NoInfer<S>, NoInfer<F | A>>) => readonly Operation[];
  /** Returns the operations that delete the object, or none if it is gone. Without this hook, removing a step changes nothing. */
  readonly delete?: (request: DeleteRequest<NoInfer<S>, NoInfer<F | A>>) => readonly Operation[];
  /** Describes what the removal of a step means. */
  readonly removal?: RemovalHooks<NoInfer<S>, NoInfer<F>, N>;
  /** Makes objects importable. */
  readonly import?: ImportHooks<NoInfer<S>, N>;
  /** Adjusts how plans display the object. */
  readonly display?: DisplayHooks<NoInfer<S>>;
  /** Describes how the operations are scheduled and what follows from them. */
  readonly execution?: ExecutionHooks<NoInfer<S>, NoInfer<F>, NoInfer<A>, N>;
}

/**
 * The values that a hook returns. TypeScript does not check the result of a callback for excess properties, so `defineStep` infers
 * the returned names as `N`, and this type rejects those that are not settings.
 */
export type ReturnedValues<S, N extends string> = SomeValues<S> & {
  readonly [K in N]?: K extends keyof S ? unknown : NotASetting<K>;
};

/** No value has this type. Its name and argument appear in the compiler's error. */
interface NotASetting<Name> {
  readonly "~name": Name;
}

/** The result of a check. Undefined and an empty list both mean that nothing is wrong. */
export type Problems = readonly Diagnostic[] | undefined;

/** The part of a request that tells configured values from defaults. */
export interface Explicitness<S> {
  /** Returns whether the request's object has its own value for a setting, as opposed to the default or null. */
  readonly isSet: (name: SettingName<S>) => boolean;
}

/** The part of a request that tells externally managed settings from unset ones. */
export interface Ownership<S> {
  /** Returns whether a setting is externally managed and has no value of its own in the request's object. */
  readonly isIgnored: (name: SettingName<S>) => boolean;
}

/** The input of {@link CommonDefinition.validate}. */
export interface ValidateRequest<S> extends Explicitness<S> {
  readonly config: Config<S>;
}

/** An object from a plan or from the state, for hooks that are called in several phases. */
export interface ObjectRequest<S> extends Explicitness<S> {
  readonly settings: Planned<S>;
}

/** The computed `id`, which also names the object in messages, and the ways to recognise one object under several ids. */
export interface IdHooks<S, F> {
  /** The settings that the id consists of, including every required identity setting. The id is known as soon as they are. */
  readonly from: readonly SettingName<S>[];
  /**
   * Returns the id. It may use only the settings in {@link from}. Without {@link DisplayHooks.title}, a plan also calls it with a
   * {@link Displayed} object, so a kind whose id has a list or a map must accept placeholders here or define a title.
   */
  readonly format: (request: { readonly settings: Stored<S> } & Explicitness<S>) => string;
  /** Returns an id that is equal for all spellings of one object on a host, and different for all other objects. */
  readonly canonical?: (request: IdRequest<S> & { readonly facts: F }) => string;
  /**
   * Returns the id that the same object has when it is declared with other settings, if there is one. An equal id prevents a
   * deletion, but is not reported as a conflict.
   */
  readonly equivalent?: (request: ObjectRequest<S>) => string | undefined;
  /** Returns a name that copies of the object have too, such as a UUID. An equal alias prevents a deletion. */
  readonly alias?: (request: ObjectRequest<S> & { readonly facts: F }) => string | undefined;
  /** Approximates {@link canonical} for an object that was not read. An equal result prevents the deletion of data. */
  readonly presumed?: (request: IdRequest<S>) => string;
}

/** An object of which the settings in {@link IdHooks.from} are known. */
export interface IdRequest<S> extends Explicitness<S> {
  readonly settings: Stored<S>;
}

/** The objects of a host that a step manages, locks, provides or removes. */
export interface Occupancy<S, F> {
  readonly id: IdHooks<S, F>;
  /** Paths that no setting contains literally. A purge spares them, and a plan reports steps that contradict them. */
  readonly paths?: readonly DerivedPath<ReferableName<S>>[];
  /** Returns a key, such as the path of the edited file. Applies with equal keys on one host run one after another. */
  readonly lock?: (request: ObjectRequest<S>) => string;
  /** Set if the object is a list whose members can exist before the first apply, or move to another step, one by one. */
  readonly members?: MemberHooks<S, F>;
  /** Returns the names that the object adds to its host. The plan checks of later steps rely on them. */
  readonly provides?: (request: ObjectRequest<S>) => readonly string[];
  /** Returns the names of the objects that the step removes on purpose. Other steps may then remove them as a side effect. */
  readonly removes?: (request: ObjectRequest<S>) => readonly string[];
  /** Returns the names of the existing objects that creating this one deletes. An apply fails if they differ from the plan's. */
  readonly displaces?: (request: ObjectRequest<S> & { readonly facts: F }) => readonly string[];
  /**
   * Returns whether creating the object also creates its container, such as the file of a line. The result is stored for
   * {@link DeleteRequest.createdContainer}.
   *
   * @param request.facts undefined if the object is absent or unreadable
   * @param request.isAbsent whether the query reported the state `absent`
   */
  readonly createsContainer?: (request: {
    readonly facts: F | undefined;
    readonly isAbsent: boolean;
  }) => boolean;
}

/**
 * Lets Conn3x track each member of a list. The prior object of `apply` and `delete` then lacks the members that another step
 * declares. For `delete` it also lacks those that existed before the first apply, unless `on_remove` is `delete`.
 *
 * A member's name is stored in the state. It must be unique for the kind on a host, and follow from the settings of the id.
 */
export interface MemberHooks<S, F> {
  /** Returns the names of the members that the object declares. */
  readonly declared: (request: ObjectRequest<S>) => readonly string[];
  /** Returns the names of the members on the host. It may include members of other objects. */
  readonly existing: (request: ObjectRequest<S> & { readonly facts: F }) => readonly string[];
  /** Returns the settings that change if only the members that `keeps` accepts remain. */
  readonly filter: (request: {
    readonly prior: Stored<S>;
    readonly keeps: (member: string) => boolean;
  }) => SomeValues<S>;
  /** Returns the facts for `apply` and `delete`, for a kind that also deletes members in locations that only the facts name. */
  readonly withDeclared?: (request: {
    readonly facts: F;
    /** Returns whether another step declares a member. */
    readonly isDeclared: (member: string) => boolean;
    /** The stored object, including the members that other steps declare. */
    readonly prior: Stored<S>;
  }) => F;
}

/** The input of {@link ReadHooks.values}. */
export interface ReadRequest<S, F> extends Explicitness<S>, Ownership<S> {
  /** The object from the state, or the desired object when an apply is verified. */
  readonly settings: Stored<S>;
  readonly facts: F;
  /** Whether the object is being imported. Only the settings from the import id are set then. */
  readonly isImport: boolean;
}

/** The input of a hook in {@link ReadHooks.differences}. */
export interface DifferenceRequest<S, F> {
  readonly expected: Displayed<S>;
  readonly found: Displayed<S>;
  /** The result of the read, and the expected object. It is undefined if the facts are not available or may not be shown. */
  readonly host: { readonly facts: F; readonly settings: Stored<S> } | undefined;
}

/** The input of {@link ReadHooks.exists}. */
export interface ExistsRequest<S, F> extends ObjectRequest<S> {
  readonly facts: F;
  /** Whether Conn3x created the object. It is false for one that existed before or is about to be created. */
  readonly wasCreated: boolean | undefined;
  /** Whether the object is being imported. */
  readonly isImport: boolean;
}

/** The input of {@link ReadHooks.onFailure}. */
export interface ReadFailureRequest<S> extends ObjectRequest<S> {
  /** The result of the query. During a plan it is `notKnownYet` if the subject depends on unknown values. */
  readonly failure: Exclude<Found<never>, { readonly state: "present" }>;
  readonly phase: "plan" | "apply" | "delete";
  /** The object from the state during an apply. It is undefined in the other phases, and if the object is being created. */
  readonly prior: Stored<S> | undefined;
  /** The rest of the run, during a plan. */
  readonly context: PlanContext | undefined;
}

/** A second query about one existing object, which is sent only if the facts call for it. It may be expensive. */
export interface FollowUpHooks<S, F> {
  /** Returns the query, or undefined if the facts are sufficient. */
  readonly ask: (
    request: ObjectRequest<S> & { readonly facts: F; readonly purpose: Look },
  ) => Question | undefined;
  /**
   * Returns the completed facts.
   *
   * @throws AnswerError if the response does not have the expected form
   */
  readonly parse: (request: { readonly response: CommandAnswer; readonly facts: F }) => F;
}

/** Turns the output of a query into the values of the settings. */
export interface ReadHooks<S, F, Q extends Plain, A, N extends string = never> {
  /** One script for all objects of the kind on a host, and the parser of its output. */
  readonly query: FactQuery<F, Q, Planned<S>>;
  /**
   * The facts that later hooks receive if the query reports the state `absent`, usually null. Leave it out if the query always
   * returns facts. An absent object is then a failed read.
   */
  readonly absent?: A;
  readonly followUp?: FollowUpHooks<S, NoInfer<F>>;
  /**
   * Returns whether the facts describe this object, as opposed to its surroundings or another object in its place. An object that
   * is meant to be absent counts as existing. Default: true.
   */
  readonly exists?: (request: ExistsRequest<S, NoInfer<F>>) => boolean;
  /** Returns whether any part of the object is on the host, which decides whether a plan reports an adoption. Default: true. */
  readonly isPresent?: (request: { readonly facts: NoInfer<F> }) => boolean;
  /** Returns the host's values. Keep the spelling of the settings where it means the same, or each refresh reports drift. */
  readonly values: (request: ReadRequest<S, NoInfer<F>>) => ReturnedValues<S, N>;
  /**
   * Describes drift in the host's terms, for each attribute that only stands for it, such as a digest or a flipped boolean. Plans,
   * drift reports and errors show the result instead of the attribute. Return undefined to show the values themselves. Pass text
   * from the host through `excerpt`, and never quote a secret.
   */
  readonly differences?: {
    readonly [K in keyof S]?: (
      request: DifferenceRequest<S, NoInfer<F>>,
    ) => readonly Difference[] | undefined;
  };
  /** Returns the exact names that the observed settings have on the host, for `AttributeOptions.fits`. */
  readonly exactNames?: (request: ReadRequest<S, NoInfer<F>>) => { readonly [K in keyof S]?: string | null };
  /**
   * Returns the SHA-256, in lower-case hexadecimal, of the host's value of a write-only setting, or undefined if it cannot be
   * determined. If the host only has a derived value, such as a salted hash, return any string that changes with it.
   */
  readonly fingerprint?: (request: {
    readonly facts: NoInfer<F>;
    readonly setting: SettingName<S>;
  }) => string | undefined;
  /** Returns whether the facts may show a change that the host is about to roll back. A refresh then keeps the stored object. */
  readonly isUnconfirmed?: (request: { readonly facts: NoInfer<F> }) => boolean;
  /**
   * Returns the problems to report if the object cannot be read. No other hook is called then, and nothing is changed.
   * Default: `reportReadFailure` with the kind's name.
   */
  readonly onFailure?: (request: ReadFailureRequest<S>) => readonly (Diagnostic | Refusal)[];
  /** Converts objects that an earlier release of the kind stored. */
  readonly upgrade?: {
    /** The current version of the stored form. The first version is 0. */
    readonly version: number;
    /** Returns the object in the current form. Its attributes may be missing, null, or of other types than today. */
    readonly convert: (request: { readonly stored: JsonObject; readonly version: number }) => JsonObject;
  };
}

/** The facts about an object, as the checks and the operations receive them. */
export interface FactsRequest<F> {
  readonly facts: F;
  /** The canonical names that the host reported for the queried names, where they differ. */
  readonly realNames: RealNames | undefined;
}

/** The input of {@link StepDefinition.preconditions}. */
export interface PreconditionRequest<S, F> extends FactsRequest<F>, Explicitness<S>, Ownership<S> {
  /** The object, in which values may be unknown during a plan. An externally managed setting is null or has its default. */
  readonly planned: Planned<S>;
  /** The same object, or undefined while a configured value is unknown. */
  readonly known: Desired<S> | undefined;
  /** The object from the state, or undefined if it is being created. */
  readonly prior: Stored<S> | undefined;
}

/** A planned object. */
export interface PlanRequest<S> extends Explicitness<S> {
  readonly planned: Planned<S>;
  /** The same object, or undefined while a configured value is unknown. Unknown computed attributes are null. */
  readonly known: Settings<S> | undefined;
  /** Whether the step's `when` is unknown, so that it may not be applied at all. */
  readonly mayBeSkipped: boolean;
}

/** The input of {@link PlanHooks.check}. */
export interface CheckRequest<S, F> extends PlanRequest<S>, FactsRequest<F>, Ownership<S> {
  /** The object from the state, or undefined if it is being created. */
  readonly prior: Stored<S> | undefined;
  /** The rest of the run: its login, and the changes that other steps plan on the host. */
  readonly context: PlanContext | undefined;
  /** Whether `preconditions` returned nothing. */
  readonly meetsPreconditions: boolean;
}

/** The difference between the prior and the planned object. Its values are as in the plan, without defaults. */
export type SettingsDiff<S> = ResourceDiff<S>;

/** The input of {@link PlanHooks.modify}. */
export interface ModifyRequest<S> {
  readonly diff: SettingsDiff<S>;
  /** The files on the controller that the settings with `localFile` name. */
  readonly localFiles: LocalFiles;
  /** The directory that {@link PlanHooks.localTree} asked for. */
  readonly localTree: LocalTree | undefined;
}

/** The input of {@link PlanHooks.decide}. */
export interface DecideRequest<S> extends Changing {
  /** The object as it was last applied, without drift. */
  readonly lastApplied: Stored<S>;
  /** The planned object. Each unknown value is replaced by the last applied value. */
  readonly planned: Stored<S>;
  /** The action that Conn3x would plan without the hook. It is the only member that reflects drift. */
  readonly proposed: ChangeAnswer;
}

/** Hooks that run during a plan. */
export interface PlanHooks<S, F, A, N extends string = never> {
  /** Sets computed attributes, forces a replacement, or rejects a change. It runs without the host, and never for a deletion. */
  readonly modify?: (request: ModifyRequest<S>) => void;
  /**
   * Returns the action for an existing object: `none`, `update` or `replace`. It runs after {@link modify}, unless a replacement
   * is already required. While an edited value is unknown, `none` is planned as an update. Default: the proposed action.
   */
  readonly decide?: (request: DecideRequest<S>) => ChangeAnswer;
  /** Returns the directory on the controller that {@link modify} needs, or undefined while it is unknown. */
  readonly localTree?: (request: ValidateRequest<S>) => LocalTreeRequest | undefined;
  /**
   * Returns warnings, and errors that only a plan reports. If the run changes other objects on the host, which may resolve an
   * error, the error is dropped unless it is marked with `lasting` or `blocking`. The same holds for `preconditions`.
   */
  readonly check?: (request: CheckRequest<S, F | A>) => Problems;
  /**
   * Set to false if the plan of an update need not read the host again, although the kind has `read.onFailure`. A failed read
   * is then only reported by the apply.
   */
  readonly checksHost?: false;
  /** Returns the users, groups and disk space that the apply needs. The plan reports those that are missing. */
  readonly needs?: (request: PlanRequest<S> & { readonly localFiles: LocalFiles }) => readonly Need<F>[];
  /** Returns the effects on objects that the step does not name. An empty `text` without `removes` means that there are none. */
  readonly sideEffects?: (
    request: PlanRequest<S> & { readonly facts: F; readonly removals: PlannedRemovals },
  ) => (Omit<SideEffects, "removes"> & Partial<SideEffects>) | undefined;
  /** Returns changed content that no setting holds, for the plan to show as a diff. */
  readonly contents?: (
    request: PlanRequest<S> & { readonly facts: F; readonly localFiles: LocalFiles },
  ) => Contents | undefined;
  /**
   * Returns the computed attributes of a new object that are known from the host already.
   *
   * @param request.facts undefined if the object is absent or unreadable
   */
  readonly predict?: (request: PlanRequest<S> & { readonly facts: F | undefined }) => ReturnedValues<S, N>;
}

/** The input of {@link StepDefinition.apply}. */
export interface ApplyRequest<S, F> extends FactsRequest<F>, Explicitness<S>, Ownership<S> {
  readonly desired: Desired<S>;
  /** The object from the state, or undefined if it is being created. */
  readonly prior: Stored<S> | undefined;
  /** Like `isSet`, for the object from the state. It returns false if the object is being created. */
  readonly wasSet: (name: SettingName<S>) => boolean;
  /** The edits and the changed dependencies that led to an update. */
  readonly changing: Changing | undefined;
  /** The removals that other steps plan on the host. */
  readonly removals: PlannedRemovals | undefined;
}

/** The input of {@link StepDefinition.delete}. */
export interface DeleteRequest<S, F> extends FactsRequest<F>, Explicitness<S> {
  /** The object as it was last applied. */
  readonly prior: Stored<S>;
  /** Whether Conn3x created the object's container: see {@link Occupancy.createsContainer}. */
  readonly createdContainer: boolean;
  /** The removals that other steps plan on the host. */
  readonly removals: PlannedRemovals | undefined;
}

/** Declares when a kind deletes data that no later apply can restore. Every plan format reports such a change. */
export interface DataLossHooks<S, F> {
  /** Completes the phrase "all data in", as "the database" does. It must not contain the value of a setting. */
  readonly location: string;
  /** Returns whether deleting the stored object deletes data. Default: true. */
  readonly onDelete?: (request: { readonly prior: Stored<S> }) => boolean;
  /**
   * Returns whether creating or updating the object deletes data, as `state = "absent"` does. Default: false.
   *
   * @param request.facts undefined if the plan could not read the object
   */
  readonly onApply?: (request: ValidateRequest<S> & { readonly facts: F | undefined }) => boolean;
}

/** Describes what happens when a step is removed from the configuration. */
export interface RemovalHooks<S, F, N extends string = never> {
  /** Whether the object stays unless `on_remove` is `delete`, even if Conn3x created it. Default: false. */
  readonly keepsByDefault?: boolean;
  /** Returns the settings that stand for a deletion, such as `state = "absent"`. The plan then runs its checks with them. */
  readonly asSettings?: (request: { readonly prior: Stored<S> }) => ReturnedValues<S, N>;
  /** Returns a check of what the deletion leaves behind, such as a running unit whose file is deleted. */
  readonly checkLeftovers?: (request: { readonly prior: Stored<S> }) => HostLook | undefined;
  /** Set if the objects contain data, as a database or a volume does. */
  readonly dataLoss?: DataLossHooks<S, F>;
}

/** Turns an import id into settings. */
export interface ImportHooks<S, N extends string = never> {
  /** The accepted forms, for errors: `NAME or USER/NAME`. Default: the first setting of the id, in capitals. */
  readonly format?: string;
  /** @param request.id the part of the import id from the slash after the host: a path, or a slash and a name */
  readonly parse: (request: { readonly id: string }) => ReturnedValues<S, N>;
}

/** Adjusts how a plan displays an object. */
export interface DisplayHooks<S> {
  /** Returns the text after the kind's name. Default: the id. */
  readonly title?: (request: { readonly settings: Displayed<S> }) => string;
  /** Returns lines for changes that no setting shows, such as the files of a tree. `before` is empty for a new object. */
  readonly details?: (request: {
    readonly before: Displayed<S>;
    readonly after: Displayed<S>;
  }) => readonly Detail[];
  /** Attributes that a plan does not show. */
  readonly hidden?: readonly SettingName<S>[];
  /** For a setting whose change concerns several objects, the computed list of their names, which is shown instead. */
  readonly names?: { readonly [K in keyof S]?: SettingName<S> };
  /** Settings that may contain JSON. A change is then shown with one line for each member. */
  readonly json?: readonly SettingName<S>[];
  /** Returns the condition under which the step runs, such as `unless test -e /srv/done`, or an empty string. */
  readonly condition?: (request: { readonly settings: Displayed<S> }) => string;
  /** Returns a phrase for drift without a change on the host, such as `its branch has moved`. */
  readonly drift?: (request: { readonly settings: Displayed<S> }) => string | undefined;
  /** Returns a phrase for a removal that may not delete the object, such as `is removed if it is empty`. */
  readonly removal?: (request: { readonly settings: Displayed<S> }) => string | undefined;
}

/** The input of {@link BatchHooks.predict}. */
export interface BatchPredictRequest<S, F> {
  readonly step: ReadStep<F, Stored<S>>;
  /** The earlier steps of the batch that change something, in order. They may be of other kinds. */
  readonly earlier: readonly DecidedStep[];
  /** Those of `earlier` that are of this kind. */
  readonly earlierOfKind: readonly DecidedStep<F, Stored<S>>[];
}

/** Lets consecutive steps share round trips under the embedded engine. The host is read once, before any of them is applied. */
export interface BatchHooks<S, F> {
  /** Returns the name that steps of one batch share, such as `files`, or undefined to apply the object by itself. */
  readonly group: (request: ValidateRequest<S>) => string | undefined;
  /** Returns what a query would find after the earlier steps, or undefined if the host must be read again. */
  readonly predict: (request: BatchPredictRequest<S, F>) => Found<F> | undefined;
  /** Returns operations that do the work of all these steps at once. Default: the operations of each step, in order. */
  readonly merge?: (request: {
    readonly steps: readonly DecidedStep<F, Stored<S>>[];
  }) => readonly Operation[];
}

/** The input of {@link ExecutionHooks.result}. */
export interface ResultRequest<S> {
  /** The applied settings. An externally managed one is null or has its default. */
  readonly settings: Stored<S>;
  /** The object from the state, or undefined if it was created. */
  readonly prior: Stored<S> | undefined;
  /** The responses to the operations that ran, in order. */
  readonly responses: readonly CommandAnswer[];
}

/** The result of an apply that cannot be read back from the host. */
export interface ApplyResult<S, N extends string = never> {
  /** Computed attributes that are not observed, such as the output of a command. */
  readonly attributes: ReturnedValues<S, N>;
  /** Whether the host changed. Otherwise the step keeps its revision. */
  readonly changed: boolean;
}

/** Hooks around the operations of an apply. */
export interface ExecutionHooks<S, F, A, N extends string = never> {
  readonly batch?: BatchHooks<S, F>;
  /** Returns the result of the operations. */
  readonly result?: (request: ResultRequest<S>) => ApplyResult<S, N>;
  /** Returns the service that the apply has started, if any. A handler then does not restart it again. */
  readonly started?: (request: {
    readonly settings: Stored<S>;
    readonly prior: Stored<S> | undefined;
    readonly before: F | A;
    readonly after: F;
  }) => Start | undefined;
  /** Explains in complete sentences why the object still differs after its operations succeeded, if the cause is known. */
  readonly explainMismatch?: (request: {
    readonly settings: Stored<S>;
    readonly after: Found<F>;
    readonly show: Show;
  }) => string | undefined;
}

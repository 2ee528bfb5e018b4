/**
 * @module The untyped interface through which the core calls a kind. Kinds do not implement it directly: `defineStep` and
 * `defineAction` build it from a typed definition, and `src/plugins` builds it for a plug-in program.
 *
 * Each object has every attribute of the schema. An unset attribute is null, and no defaults are applied.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ChangeQuestion, Changing } from "../../revision/decide.ts";
import type { ChangeAnswer, Contents } from "../../revision/decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { Plain, PlainObject } from "../../values/plain.ts";
import type { Members } from "../../values/schema/members.ts";
import type { ResourceSchema, Show } from "../../values/schema/schema.ts";
import type { DifferenceHooks } from "./differences.ts";
import type { LocalTree, LocalTreeRequest } from "./local-tree.ts";
import type { CommandAnswer, Operation } from "./operation.ts";
import type { DataLoss, PlanContext, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { FactQuery, FollowUpQuery, Found } from "./reading.ts";
import type { InSeries } from "./series.ts";
import type { ShownInPlan } from "./shown.ts";

/** How an instance identifies its object: the computed `id`, and the name in messages. */
export interface Identifier {
  /** The attributes that the id is made of: it is known as soon as they are. */
  readonly from: readonly string[];
  readonly of: (object: PlainObject) => string;
  /**
   * Returns an id that is equal for all spellings of one object on a host, and different for all other objects.
   *
   * @param facts the kind's facts about the object
   */
  readonly canonical?: (object: PlainObject, facts: unknown) => string;
  /**
   * Returns the id that the same object has when it is declared with other settings. An equal one prevents a deletion, but is not
   * reported as a conflict. Undefined if there is none, or it is unknown.
   */
  readonly equivalent?: (object: PlainObject) => string | undefined;
  /**
   * Like {@link canonical}, for a name that copies of the object have too, such as the UUID of a file system. An equal alias
   * prevents a deletion, but is not reported as a conflict. Undefined if the object has none.
   */
  readonly alias?: (facts: unknown, object: PlainObject) => string | undefined;
  /** Approximates {@link canonical} for an object that was not read. An equal result prevents the deletion of data. */
  readonly presumed?: (object: PlainObject) => string;
}

export type { PlanContext, PlannedRemovals, SideEffects };

/** A file on the controller that a setting names. */
export type LocalFile =
  | {
      readonly state: "file";
      readonly sha256: string;
      readonly size: number;
      /** Its content, if that is UTF-8 and small enough for a plan to show. */
      readonly text?: string;
    }
  | { readonly state: "unreadable"; readonly why: string };

/** By path, as the setting has it. */
export type LocalFiles = ReadonlyMap<string, LocalFile>;

/**
 * Something that an object needs on its host: a user, a group, space.
 *
 * @template F the facts about the object
 */
export type Need<F = unknown> = NamedNeed | SpaceNeed<F>;

export interface NamedNeed {
  readonly what: "user" | "group";
  readonly name: string;
  /** Name of the setting that asks for it. */
  readonly attribute: string;
  /** Whether an apply may succeed without it: a plan then only warns, and only of what looks like a typing error. */
  readonly optional?: boolean;
}

export interface SpaceNeed<F = unknown> {
  readonly what: "space";
  /** Path of the file that needs the space. */
  readonly path: string;
  readonly bytes: number;
  readonly attribute: string;
  /** Whether the facts show that the need is met already. */
  readonly isMet: (found: Found<F>) => boolean;
}

/** The result of the operations of an apply. */
export interface Effect {
  /** Computed attributes that are not observed: the output of a command. */
  readonly attributes: PlainObject;
  /** Whether anything was changed on the host; otherwise the instance keeps its revision. */
  readonly changed: boolean;
}

/** What every kind declares. */
interface AnyKind {
  /** Name of its block in a step or handler: `file`. */
  readonly name: string;
  /** Type of its resource: `conn3x_file`. */
  readonly type: string;
  /** For the reference and `conn3x kinds`: formatted HCL, the blocks of a circuit without its hosts and login. */
  readonly example?: string;
  readonly schema: ResourceSchema;
  readonly id: Identifier;
  /** What a plan calls the object, after the kind's name: `nginx reload`. Default: as {@link Identifier.of} names it. */
  readonly title?: (object: PlainObject) => string;
  /** How a plan of circuits shows it. */
  readonly shown?: ShownInPlan;
  /** Checks that types cannot express. Must accept unknown values. */
  readonly check?: (config: PlainObject) => readonly Diagnostic[];
  /** The files on the controller that settings name. */
  readonly localFiles?: readonly string[];
  /** The directory on the controller that the settings name, for {@link plan}; undefined while that is not known. */
  readonly localTree?: (config: PlainObject) => LocalTreeRequest | undefined;
  /** Custom plan logic: computed values, vetoes, forced replacement. */
  readonly plan?: (diff: ResourceDiff, local: LocalFiles, tree?: LocalTree) => void;
  /** Default: replace when an identity attribute differs, update when anything differs. */
  readonly changed?: (question: ChangeQuestion) => ChangeAnswer;
}

/** A kind whose objects are on a host and can be read. `F` are the facts about one object, `S` the subjects. */
export interface StepKind<F, S extends Plain = string> extends AnyKind {
  readonly role: "step";
  /** The plug-in program behind it. It is not believed: the host must also show a removal, and that nothing was to be done. */
  readonly program?: string;
  readonly facts: FactQuery<F, S>;
  readonly closer?: FollowUpQuery<F>;
  /** The object on the host by the facts, with the spelling of the given object where that means the same. */
  readonly observe: (facts: F, object: PlainObject) => PlainObject;
  /** Describes drift in the host's terms, for the attributes that only stand for it. */
  readonly differences?: DifferenceHooks<F>;
  /** Exact names on the host of what the observed object's settings stand for: see `AttributeOptions.fits`. */
  readonly exact?: (facts: F, observed: PlainObject) => Readonly<Record<string, string | null>>;
  /**
   * SHA-256, in lower-case hexadecimal, of the host's value of a write-only setting; undefined when that
   * cannot be determined. Where the host only has something derived from the value, such as a salted hash, any text that
   * changes with that: a refresh compares it with what was found after the last apply.
   */
  readonly fingerprint?: (facts: F, name: string) => string | undefined;
  /**
   * Whether the facts are about the object, and not about another thing that is there instead. Default: always.
   *
   * @param made whether Conn3x created the object; false if it existed before, or is to be created
   */
  readonly isOurs?: (facts: F, object: PlainObject, made?: boolean) => boolean;
  /** Whether the facts may show a change that the host is about to undo: a refresh then keeps the stored object. */
  readonly isOnTrial?: (facts: F) => boolean;
  /**
   * The settings that an import id stands for. Unset: a kind whose objects cannot be identified by one word.
   *
   * @param identity the slash and what follows it: a path, or a name after the slash
   */
  readonly imported?: (identity: string) => PlainObject;
  /** What {@link imported} takes, for errors: `NAME or USER/NAME`. Default: the first attribute of the id, in capitals. */
  readonly importForm?: string;
  /** Whether any of the object exists on the host, for the plan's text. Default: {@link isOurs}. */
  readonly isThere?: (facts: F) => boolean;
  /** Whether removing an instance leaves the host unchanged, unless `on_remove` says otherwise. Default false. */
  readonly keepsUnlessAsked?: boolean;
  /**
   * What would make an apply fail, checked while planning. Errors only count if nothing that the same run does earlier on
   * the host can change that. The object may hold `Unknown`s.
   */
  readonly planCheck?: (object: PlainObject, found: Found<F>, around?: PlanContext) => readonly Diagnostic[];
  /** Side effects on objects that the step does not name, for the plan to show. */
  readonly besides?: (facts: F, object: PlainObject, going: PlannedRemovals) => SideEffects | undefined;
  /** Set for kinds whose objects contain data, such as a database or a volume. */
  readonly dataLoss?: DataLoss<F>;
  /** For a plan to show: content that changes and that no setting holds. Undefined: there is none, or it cannot be shown. */
  readonly contents?: (facts: F, object: PlainObject, local: LocalFiles) => Contents | undefined;
  /** Set if the object is a list whose members can exist before Conn3x, or move to another instance, one by one. */
  readonly members?: Members<F>;
  /** Names of the objects that this one removes on purpose: other instances may then remove them as a side effect. */
  readonly takesAway?: (object: PlainObject) => readonly string[];
  /** Names of what the object brings to its host: the plan checks of later steps count on them. */
  readonly provides?: (object: PlainObject) => readonly string[];
  /** The wanted object that stands for a removal, for {@link planCheck}. Unset: a removal is not checked. */
  readonly gone?: (prior: PlainObject) => PlainObject;
  /** Checks what a removal would leave behind, such as a running unit whose file is removed. */
  readonly leftover?: (prior: PlainObject) => HostLook | undefined;
  /**
   * Computed settings for which it matters whether they were configured. In the prior object of {@link planCheck}, {@link
   * operate} and {@link remove} they are null if their value was only read from the host.
   */
  readonly explicitOnly?: readonly string[];
  /** Settings that only permit something: the kind gets their configured value, even if editing it was no change. */
  readonly advice?: readonly string[];
  /** Names of other things that are removed when the object is created: a plan has to show them. */
  readonly removes?: (object: PlainObject, facts: F) => readonly string[];
  /** Further needs of an apply. The object may have `Unknown`s. */
  readonly needs?: (object: PlainObject, local: LocalFiles) => readonly Need<F>[];
  /** Computed attributes of an object to create, as far as they are known from reading the host. */
  readonly predict?: (found: Found<F>, object: PlainObject) => PlainObject;
  /**
   * Settings whose null means a default, or that cannot be null: if somebody else owns one of them, `operate` gets
   * the observed value instead. For all others null leaves the host's value as it is.
   */
  readonly asFound?: readonly string[];
  /** Applies with equal keys on one host run one after another: those that read, edit and write one file. */
  readonly exclusive?: (object: PlainObject) => string;
  /** How it shares round trips with the steps around it, under the embedded engine. Unset: it is applied by itself. */
  readonly series?: InSeries<F>;
  /**
   * The operations that bring the host to the wanted state; empty when nothing is to be done.
   *
   * @param want the planned object; what is not known yet is null. In an update its `drift.ignore` names all settings that are
   *   somebody else's, also by `mode = "warn"`. These are null, even required ones, unless {@link asFound} names them: the host's
   *   value must stay
   * @param prior the stored object; undefined when it is being created
   * @param changing for an update: the changes that led to it, with every value known
   */
  readonly operate: (
    want: PlainObject,
    found: Found<F>,
    prior?: PlainObject,
    changing?: Changing,
    going?: PlannedRemovals,
  ) => readonly Operation[];
  /** Explains in whole sentences why the object differs although its operations succeeded, or returns undefined if that is unknown. */
  readonly explainMismatch?: (want: PlainObject, after: Found<F>, show: Show) => string | undefined;
  /**
   * The result of the operations, for kinds with results that are not read back.
   *
   * @param answers of the operations that were carried out, in order
   */
  readonly outcome?: (want: PlainObject, answers: readonly CommandAnswer[], prior?: PlainObject) => Effect;
  /**
   * The service or the like that has started, and so read all its files, when the object was made as wanted. Undefined if
   * nothing has started.
   *
   * @param before what `operate` was given, like `prior`
   */
  readonly starts?: (want: PlainObject, before: Found<F>, after: F, prior?: PlainObject) => Start | undefined;
  /** Whether creating the object also creates its container: the file of a line. Stored for {@link remove}. */
  readonly makesHolder?: (found: Found<F>) => boolean;
  /**
   * The operations that remove the object; empty when it is gone already.
   *
   * @param prior the object as it was last applied
   * @param holderMade whether Conn3x created its container
   */
  readonly remove: (
    prior: PlainObject,
    found: Found<F>,
    holderMade?: boolean,
    going?: PlannedRemovals,
  ) => readonly Operation[];
}

/** A plan check that reads an object of another kind, such as the service that a handler restarts. */
export interface HostLook {
  /** The query, which is batched with the host's others of this type. */
  readonly kind: Pick<StepKind<unknown, Plain>, "type" | "facts">;
  /** The object to read. */
  readonly object: PlainObject;
  /** Type of the kind whose objects it is about. */
  readonly about: string;
  /**
   * Errors only count where the same run changes nothing else on the host.
   *
   * @param going what instances of the kind that it is about take away
   */
  readonly means: (found: Found<unknown>, going: PlannedRemovals) => readonly Diagnostic[];
}

/** Builds a {@link HostLook}, checking that `means` fits the type of the facts. */
export const hostLook = <F, S extends Plain, O>(
  kind: { readonly type: string; readonly facts: FactQuery<F, S, O> },
  {
    object,
    about,
    means,
  }: {
    readonly object: NoInfer<O>;
    readonly about: string;
    readonly means: (found: Found<F>, going: PlannedRemovals) => readonly Diagnostic[];
  },
): HostLook => ({ kind, object, about, means }) as unknown as HostLook;

/** The part of a host that an action renews: a service that is restarted or reloaded. */
export interface Renewal {
  /** The same text for each action on it: `service nginx`. */
  readonly what: string;
  /** True for a restart; false for a reload, which is redundant right after a restart. */
  readonly wholly: boolean;
}

/** What a step has started from nothing. */
export interface Start extends Pick<Renewal, "what"> {
  /** Whether a restart could add nothing: no part of it, such as a socket, was running before. */
  readonly isComplete: boolean;
}

/** A kind that runs something when it is created, and has nothing on the host to read (C9, C10). */
export interface ActionKind extends AnyKind {
  readonly role: "action";
  /** Set if the action does nothing but restart or reload something, so that a redundant run can be skipped. */
  readonly renewal?: (want: PlainObject) => Renewal;
  /** The check for a planned run; undefined if there is nothing to check, or its settings are not known yet. */
  readonly planCheck?: (want: PlainObject) => HostLook | undefined;
  /** @param fresh set where the same run has started what it is about, and has done nothing else on the host since */
  readonly run: (want: PlainObject, fresh?: Start) => readonly Operation[];
  /** The same where it ends by only watching the result: the next handler of the kind need not wait for that. */
  readonly runInParts?: (
    want: PlainObject,
    fresh: Start | undefined,
  ) => Readonly<Record<"run" | "watch", readonly Operation[]>> | undefined;
}

/** Any kind, whatever its facts are. */
export type Kind = StepKind<unknown, Plain> | ActionKind;

/** What the reference shows of a kind, or of a step that the compiler writes as another kind. */
export interface KindReference extends Pick<Kind, "role" | "name" | "type" | "schema" | "example"> {
  /** Of such a step: how the resource differs from it. */
  readonly compiledAs?: string;
}

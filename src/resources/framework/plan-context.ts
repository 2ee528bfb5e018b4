/**
 * @module Types for the context that resource types receive during planning, and for the side effects that they report.
 */
import type { PlainObject } from "../../values/plain-data.ts";

/** The side effects of a change that the plan shows, such as the packages that an installation removes. */
export interface SideEffects {
  /** One line of the plan for each effect. */
  readonly text: readonly string[];
  /** The lines to show instead of `text` when `-untrusted` is set. Set it if `text` quotes a file on the host. */
  readonly textWithoutContents?: readonly string[];
  /** The names of the objects that the change is allowed to remove. */
  readonly removes: readonly string[];
}

/**
 * Declares when a kind deletes data that no later apply can restore. Every plan format reports such a change.
 *
 * @template F the facts about the object
 */
export interface DataLoss<F> {
  /**
   * The location of the data, which completes the phrase "all data in", such as `the database`. It must not contain a
   * setting's value.
   */
  readonly location: string;
  /** Returns whether removing the stored object with `on_remove = "delete"` deletes data. Defaults to true. */
  readonly onRemoval?: (prior: PlainObject) => boolean;
  /**
   * Returns whether creating or updating the object deletes data, as `state = "absent"` does. Defaults to false.
   *
   * @param desired the planned object, which may contain unknown values
   * @param facts undefined if the object could not be read during the plan
   */
  readonly onApply?: (desired: PlainObject, facts: F | undefined) => boolean;
}

/** The other removals that this run plans on the host. */
export interface PlannedRemovals {
  /** The names of the objects that other instances remove explicitly. See `StepKind.removedNames`. */
  readonly named: ReadonlySet<string>;
  /** The {@link SideEffects.removes} that the plan showed, or undefined if they were unknown during planning. */
  readonly shown?: readonly string[];
}

/** The information about the prior state and the rest of the run that a plan check receives. */
export interface PlanContext {
  /** The object from the state. The settings in `StepKind.explicitOnly` are null unless they were configured. */
  readonly prior?: PlainObject;
  readonly removals: PlannedRemovals;
  /**
   * Whether other instances also change this host, in which case the facts may be outdated by the time of the apply.
   */
  readonly hasOtherChanges: boolean;
  /**
   * Returns the names, such as user names, that already planned steps of the given resource type will create on the
   * host. See `StepKind.provides`.
   */
  readonly provided?: (type: string) => ReadonlySet<string>;
  /** The SSH login that the run uses for the host, or undefined if it does not use SSH. */
  readonly login?: RunLogin;
}

/** The SSH login that a run depends on. A plan warns about changes that would break this login. */
export interface RunLogin {
  readonly user: string;
  /** The port that the controller connects to. */
  readonly port: number;
  /**
   * The public key that the host accepted, as `TYPE BASE64`. It is null after a password login, and undefined if the
   * key is unknown.
   */
  readonly key?: string | null;
  /** The sudo settings, or undefined if the run does not use sudo. `user` is the become user. */
  readonly sudo?: { readonly hasPassword: boolean; readonly user: string };
}

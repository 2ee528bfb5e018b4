/**
 * @module What a kind knows of the rest of the run while it is planned, and the side effects that it reports.
 */
import type { PlainObject } from "../../values/plain.ts";

/** Side effects of a change, which a plan shows: the packages that an installation removes. */
export interface SideEffects {
  /** One line of the plan for each effect. */
  readonly text: readonly string[];
  /** Replaces `text` with `-untrusted`. Set it if `text` quotes a file on the host. */
  readonly textWithoutContents?: readonly string[];
  /** Names of the objects that the change removes, and is allowed to. */
  readonly removes: readonly string[];
}

/**
 * Declares when a kind deletes data that no later apply can restore. Every plan format reports such a change.
 *
 * @template F the facts about the object
 */
export interface DataLoss<F> {
  /** Where the data is, as it follows "all data in": `the database`. It must not contain the value of a setting. */
  readonly location: string;
  /** Whether removing the stored object with `on_remove = "delete"` deletes data. Default: it does. */
  readonly onRemoval?: (prior: PlainObject) => boolean;
  /**
   * Whether creating or updating the object deletes data, as `state = "absent"` does. Default: it does not.
   *
   * @param want the planned object, which may contain unknown values
   * @param facts undefined if the object could not be read during the plan
   */
  readonly onApply?: (want: PlainObject, facts: F | undefined) => boolean;
}

/** The other removals that this run plans on the host. */
export interface PlannedRemovals {
  /** Names of the objects that other instances remove: see `StepKind.takesAway`. */
  readonly named: ReadonlySet<string>;
  /** The {@link SideEffects.removes} that the plan showed; absent if they were not known then. */
  readonly shown?: readonly string[];
}

/** The context of a plan check: the stored object, and the rest of the run. */
export interface PlanContext {
  /** The stored object: see `StepKind.explicitOnly`. */
  readonly prior?: PlainObject;
  readonly going: PlannedRemovals;
  /** Whether other instances change this host too, so that the facts may be out of date at the apply. */
  readonly others: boolean;
  /** Names that the instances planned so far bring to the host, by type of their kind: see `StepKind.provides`. */
  readonly provided?: (type: string) => ReadonlySet<string>;
  /** How the run is logged in to the host. Absent without SSH. */
  readonly login?: RunLogin;
}

/** What a run needs to get into a host: a plan warns when it takes any of it away. */
export interface RunLogin {
  readonly user: string;
  /** The port that the controller connects to. */
  readonly port: number;
  /** The accepted public key as `TYPE BASE64`; null after a login by password; absent where that is not known. */
  readonly key?: string | null;
  /** Absent where the run does not use sudo. `user` is the become user. */
  readonly sudo?: { readonly hasPassword: boolean; readonly user: string };
}

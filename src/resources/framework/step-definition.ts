/**
 * @module The types of the step definition that is passed to `defineStep`.
 *
 * All type parameters are inferred. `S` is the settings schema, `F` is the data read from the host for one object (its
 * facts), and `Q` is the key that identifies the object in a query. `A` replaces `F` if the object does not exist. `N`
 * collects the setting names that the hooks return: see {@link ReturnedValues}.
 *
 * Hooks never perform I/O. They describe queries and operations as data, and Conn3x sends them to the host.
 * Each group of hooks has its own file, such as `read-hooks.ts` for `read`.
 */

import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { Plain } from "../../values/plain-data.ts";
import type { CommonDefinition, Problems, ReturnedValues } from "./common-definition.ts";
import type { DisplayHooks } from "./display-hooks.ts";
import type { ExecutionHooks } from "./execution-hooks.ts";
import type { DeliveryHooks } from "./later-edits.ts";
import type {
  FactsRequest,
  IsIgnoredAccessor,
  IsSensitiveAccessor,
  IsSetAccessor,
} from "./object-request.ts";
import type { OccupancyHooks } from "./occupancy-hooks.ts";
import type { Operation } from "./operation.ts";
import type { Ownership } from "./ownership.ts";
import type { PlannedRemovals } from "./plan-context.ts";
import type { PlanHooks } from "./plan-hooks.ts";
import type { ReadHooks } from "./read-hooks.ts";
import type { DeleteRequest, RemovalHooks } from "./removal-hooks.ts";
import type { Desired, Planned, SettingName, Stored } from "./typed-settings.ts";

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
   * Declares the settings that a program publishes, so that a secret in them is refused. The files that a step writes
   * need no declaration.
   * @internal
   */
  readonly publicSettings?: PublicSettings<SettingName<NoInfer<S>>>;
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

/** The settings that a program publishes, such as in its arguments or its own database. Operations do not reveal that. */
interface PublicSettings<N> {
  readonly names: readonly N[];
  /** Completes the sentence "Every user of the host can read …". */
  readonly place: string;
  /** Describes a safe way to pass the secret. */
  readonly advice?: string;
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
  /** The path on the host of the content that a prefetch hook of {@link ExecutionHooks} has left for this apply, if any. */
  readonly prefetched?: string | undefined;
  /**
   * Checks whether Conn3x created a directory only as the parent of another step's path. It is undefined during a plan.
   * @internal
   */
  readonly isImplicitDirectory?: ((path: string) => boolean) | undefined;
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

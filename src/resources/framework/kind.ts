/**
 * @module Defines a kind (resource type) as the provider sees it: its definition without the type parameters, together
 * with the members that are derived from it. `hook-requests.ts` builds the arguments for its hooks.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import type { ActionDefinition } from "./define-action.ts";
import type { FactQuery, ReadResult } from "./fact-query.ts";
import type { Operation } from "./operation.ts";
import type { PlanContext, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { ReadHooks, StepDefinition } from "./step-definition.ts";
import type { SettingDeclarations } from "./typed-settings.ts";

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

/** The members that are derived from a definition. */
export interface ResourceType {
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  /** The declared settings together with the common ones, such as `ssh`. */
  readonly schema: ResourceSchema;
}

/** A resource type whose objects can be read back from a host, such as a file or a package. */
export interface StepKind extends StepDefinition<SettingDeclarations, unknown, Plain, unknown>, ResourceType {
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
}

/** The part of a step kind that is needed to read an object. A query that belongs to no kind has no `settings`. */
export interface ReadableResourceType<F, Q extends Plain>
  extends Partial<Pick<StepKind, "settings" | "occupies">> {
  readonly type: string;
  readonly read: Pick<ReadHooks<SettingDeclarations, F, Q, never>, "query" | "followUp">;
}

/** A plan-time check that reads a different resource from the host, such as the service that a handler restarts. */
export interface HostCheck {
  /** The query to run. It is batched with the other queries of the same type for the host. */
  readonly kind: ReadableResourceType<unknown, Plain>;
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
  kind: { readonly type: string; readonly read: { readonly query: FactQuery<F, S, O> } },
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
export interface ActionKind extends ActionDefinition<SettingDeclarations>, ResourceType {
  readonly role: "action";
  /** Returns the operations of the handler's `verify` blocks, which run after the action. */
  readonly verify?: (desired: PlainObject) => readonly Operation[];
}

/** The resource type of a step that only reads its host. */
export type LiveReadKind = StepKind & Required<Pick<StepKind, "liveRead">>;

/** Checks whether a resource type only reads its host, as `stat` does. */
export const isLiveRead = (kind: Pick<Kind, "role"> | undefined): kind is LiveReadKind =>
  kind !== undefined && "liveRead" in kind;

/** Any resource type that implements a step or a handler. */
export type Kind = StepKind | ActionKind;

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

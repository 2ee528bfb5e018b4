/**
 * @module Defines a kind (resource type) as the provider sees it: its definition without the type parameters, together
 * with the members that are derived from it. `hook-requests.ts` builds the arguments for its hooks.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import type { ActionDefinition } from "./action-definition.ts";
import type { Operation } from "./operation.ts";
import type { ReadHooks } from "./read-hooks.ts";
import type { Mentions } from "./reads/mentions.ts";
import type { StepDefinition } from "./step-definition.ts";
import type { SettingDeclarations } from "./typed-settings.ts";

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
    /** Returns the existing files that the results in an object come from, and the words of its command. */
    readonly findInputs: (object: PlainObject) => Mentions;
    /** Returns the warnings about the results in an object. */
    readonly listWarnings: (object: PlainObject) => readonly Diagnostic[];
  };
}

/** The part of a step kind that is needed to read an object. A query that belongs to no kind has no `settings`. */
export interface ReadableResourceType<F, Q extends Plain>
  extends Partial<Pick<StepKind, "settings" | "occupies">> {
  readonly type: string;
  readonly read: Pick<ReadHooks<SettingDeclarations, F, Q, never>, "query" | "followUp">;
}

/**
 * The resource type of a handler, such as a service restart. Creating an instance runs its operations, and there is
 * nothing to refresh (rules C9, C10).
 */
export interface ActionKind extends ActionDefinition<SettingDeclarations>, ResourceType {
  readonly role: "action";
  /**
   * Returns the operations of the handler's `check` or `verify` blocks.
   *
   * @param metConditions the scripts of `only_if_before` that have succeeded. Blocks with another one are omitted.
   */
  readonly listChecks?: (
    desired: PlainObject,
    phase: "check" | "verify",
    metConditions?: ReadonlySet<string>,
  ) => readonly Operation[];
  /** Returns the distinct scripts of `only_if_before`. */
  readonly listVerifyConditions?: (desired: PlainObject) => readonly string[];
}

/** The resource type of a step that only reads its host. */
export type LiveReadKind = StepKind & Required<Pick<StepKind, "liveRead">>;

/** Checks whether a resource type only reads its host, as `stat` does. */
export const isLiveRead = (kind: Pick<Kind, "role"> | undefined): kind is LiveReadKind =>
  kind !== undefined && "liveRead" in kind;

/** Checks whether a resource type waits while its host changes, as `reboot` does. */
export const awaitsHost = (kind: Pick<Kind, "role"> | undefined): boolean =>
  kind !== undefined && "awaitsHost" in kind;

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

/** Returns the resource type of a kind, such as `conn3x_file` or `conn3x_service_action`. */
export const formatResourceType = (role: Kind["role"], name: string): string =>
  role === "step" ? `conn3x_${name}` : `conn3x_${name}_action`;

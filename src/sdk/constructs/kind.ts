/**
 * @module Defines the factory functions, such as `file(...)`, that create a step or handler definition from its
 * settings.
 */
import type { Inputs } from "./input-types.ts";

declare const attributesType: unique symbol;

type StepOrHandlerRole = "step" | "handler";

/** The kind and settings of a step or handler, as returned by a call such as `file({ path: "/etc/motd" })`. */
export interface Definition<R extends StepOrHandlerRole, Settings, Attributes> {
  readonly role: R;
  readonly kind: string;
  readonly settings: Inputs<Settings>;
  readonly [attributesType]?: [Settings, Attributes];
}

/** A function, such as `file`, that creates step or handler definitions of one kind. */
export interface Kind<R extends StepOrHandlerRole, Settings, Attributes> {
  (settings: Inputs<Settings>): Definition<R, Settings, Attributes>;
  /** The name of the kind, which is its block type in HCL. */
  readonly kind: string;
}

/**
 * Creates a typed function for a kind that a plug-in provides.
 *
 * @example
 * const profileVariable: Kind<"step", { name: string; value: string }, unknown> = declareKind("step",
 * "profile_variable");
 */
export const declareKind = <R extends StepOrHandlerRole, Settings, Attributes>(
  role: R,
  kind: string,
): Kind<R, Settings, Attributes> =>
  Object.assign((settings: Inputs<Settings>) => ({ role, kind, settings }), { kind });

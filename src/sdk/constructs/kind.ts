/**
 * @module Defines the factory functions, such as `file(...)`, that create a step or handler definition from its
 * settings.
 */
import type { Inputs } from "./input-types.ts";

declare const attributesType: unique symbol;

type StepOrHandlerRole = "step" | "handler";

/** The type and settings of a step or handler, as returned by a call such as `file({ path: "/etc/motd" })`. */
export interface Definition<R extends StepOrHandlerRole, Settings, Attributes> {
  readonly role: R;
  readonly kind: string;
  readonly settings: Inputs<Settings>;
  readonly [attributesType]?: [Settings, Attributes];
}

/** A factory function, such as `file`, that takes settings and returns a step or handler definition. */
export interface Kind<R extends StepOrHandlerRole, Settings, Attributes> {
  (settings: Inputs<Settings>): Definition<R, Settings, Attributes>;
  /** The name of the step or handler type, such as `file`. It is also the block name in HCL. */
  readonly kind: string;
}

/**
 * Creates a typed factory function, like the built-in `file(...)`, for a step or handler type that a plug-in provides.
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

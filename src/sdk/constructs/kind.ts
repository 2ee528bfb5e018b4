/**
 * @module Kinds as functions from settings to the definition of a step or handler.
 */
import type { Inputs } from "./input.ts";

declare const attributesType: unique symbol;

type Role = "step" | "handler";

/** What a step or handler does: `file({ path: "/etc/motd" })`. */
export interface Definition<R extends Role, Settings, Attributes> {
  readonly role: R;
  readonly kind: string;
  readonly settings: Inputs<Settings>;
  readonly [attributesType]?: [Settings, Attributes];
}

export interface Kind<R extends Role, Settings, Attributes> {
  (settings: Inputs<Settings>): Definition<R, Settings, Attributes>;
  /** The type of its block in HCL. */
  readonly kind: string;
}

/**
 * Declares the kind of a plug-in.
 *
 * @example
 * const profileVariable: Kind<"step", { name: string; value: string }, unknown> = declareKind("step", "profile_variable");
 */
export const declareKind = <R extends Role, Settings, Attributes>(
  role: R,
  kind: string,
): Kind<R, Settings, Attributes> =>
  Object.assign((settings: Inputs<Settings>) => ({ role, kind, settings }), { kind });

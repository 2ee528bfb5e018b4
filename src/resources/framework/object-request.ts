/** @module Defines the input that the hooks of a step have in common. */
import type { Planned, SettingName } from "./typed-settings.ts";

/** Adds `isSet` to a hook's input, so that the hook can distinguish explicitly set values from defaults. */
export interface IsSetAccessor<S> {
  /** Returns true if the setting was set explicitly, and false if it is null or uses its default. */
  readonly isSet: (name: SettingName<S>) => boolean;
}

/** The input of hooks that run in several phases. The settings come from either a plan or the state. */
export interface ObjectRequest<S> extends IsSetAccessor<S> {
  readonly settings: Planned<S>;
}

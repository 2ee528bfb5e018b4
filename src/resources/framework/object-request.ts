/** @module Defines the input that the hooks of a step have in common. */
import type { RealNames } from "./fact-query.ts";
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

/**
 * Adds `isIgnored` to a hook's input, so that the hook can distinguish settings in `drift.ignore` from unset settings.
 */
export interface IsIgnoredAccessor<S> {
  /**
   * Returns whether the setting is externally managed, for example because `drift.ignore` lists it. The hook does not
   * receive its configured value in that case.
   */
  readonly isIgnored: (name: SettingName<S>) => boolean;
}

/** Adds `isSensitive` to a hook's input. A refresh and a removal have no configuration, so their hooks lack it. */
export interface IsSensitiveAccessor<S> {
  /** Returns whether the configured value of a setting contains a sensitive value, such as a sensitive variable. */
  readonly isSensitive: (name: SettingName<S>) => boolean;
}

/** The part of a hook's input that contains the data read from the host for one object. */
export interface FactsRequest<F> {
  readonly facts: F;
  /**
   * Maps each queried name to its canonical name on the host, such as a path with symbolic links resolved. Names that
   * are already canonical are omitted.
   */
  readonly realNames: RealNames | undefined;
}

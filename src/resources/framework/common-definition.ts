/** @module The types that the definitions of steps, handler actions and data sources share. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { Unknown } from "../../values/value.ts";
import type { IsSetAccessor } from "./object-request.ts";
import type { Config, PartialValues, SettingName, WithValidReferences } from "./typed-settings.ts";

/** The properties that the definitions of steps, handler actions and data sources have in common. */
export interface CommonDefinition<S> {
  /** The name of the block, in lower case with underscores. The resource type is `conn3x_NAME`. */
  readonly name: string;
  /** A one-paragraph Markdown description for the reference documentation. */
  readonly description: string;
  /**
   * An HCL example for the reference documentation and `conn3x kinds`. It omits the host list and the SSH connection
   * settings.
   */
  readonly example?: string;
  /** The settings and computed attributes. Conn3x adds the common ones, such as `when`, `revision` and `ssh`. */
  readonly settings: S & NoInfer<WithValidReferences<S>>;
  /**
   * Set it if the kind only works on a running system (rule D7). In an image, `skip` records an instance without running
   * it, which suits events such as a restart. `refuse` fails the plan, which suits objects such as a database.
   */
  readonly inImage?: "skip" | "refuse";
  /**
   * Validates rules that involve several settings, without access to a host. To validate a single setting, use its
   * `check` option.
   */
  readonly validate?: (request: ValidateRequest<NoInfer<S>>) => Problems;
}

/** The input of {@link CommonDefinition.validate}. */
export interface ValidateRequest<S> extends IsSetAccessor<S> {
  readonly config: Config<S>;
}

/** Checks whether a setting is set to a known value. An unknown value may turn out to be null. */
export const isCertainlySet = <S>({ config, isSet }: ValidateRequest<S>, name: SettingName<S>): boolean =>
  isSet(name) && !(config[name] instanceof Unknown);

/** The diagnostics that a check returns. Undefined and an empty list both mean that the check passed. */
export type Problems = readonly Diagnostic[] | undefined;

/**
 * The values that a hook returns. TypeScript does not check the result of a callback for excess properties, so `defineStep` infers
 * the returned names as `N`, and this type rejects those that are not settings.
 */
export type ReturnedValues<S, N extends string> = PartialValues<S> & {
  readonly [K in N]?: K extends keyof S ? unknown : UnknownSettingNameMarker<K>;
};

/**
 * A marker type that cannot be satisfied. It exists so that the TypeScript error shows the name of the misspelled
 * setting.
 */
interface UnknownSettingNameMarker<Name> {
  readonly "~name": Name;
}

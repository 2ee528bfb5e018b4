/** @module Defines the interface of a provider function (`provider::conn3x::NAME`). */

import type { Path } from "../../values/path.ts";
import type { Plain } from "../../values/plain-data.ts";
import type { Type } from "../../values/type.ts";
import type { Division, Value } from "../../values/value.ts";
import type { InventoryAdvice } from "./inventory-advice.ts";

export interface ProviderFunctionParameter {
  readonly name: string;
  readonly type: Type;
  /**
   * The paths within the argument, such as `vault_password`, whose values are never included in error messages. An
   * error can be shown safely even if these values are sensitive.
   */
  readonly neverQuoted?: readonly Path[];
  /** Whether the result does not inherit the marks of the `neverQuoted` parts in the embedded engine. */
  readonly absorbsMarks?: boolean;
  /** Whether the embedded engine calls the function even if a part of the argument is unknown. */
  readonly allowUnknown?: "inside";
  /** The description of the parameter, in Markdown. */
  readonly description: string;
}

export interface ProviderFunction {
  readonly name: string;
  /** The description of the function, in Markdown. Its first sentence is used as the summary. */
  readonly description: string;
  /** An HCL example for the reference documentation. */
  readonly example: string;
  readonly params: readonly ProviderFunctionParameter[];
  /** An optional final parameter. */
  readonly variadic?: ProviderFunctionParameter;
  /**
   * Evaluates the provider function.
   *
   * @param args the arguments, which are known, not null and already converted to the parameter types
   * @param directory the base directory for relative paths
   * @throws InventoryError if an inventory is invalid, SshConfigError if an `ssh_config` file is unusable,
   *   DecryptionError if a file cannot be decrypted, or JinjaError if a template fails
   */
  readonly call?: (args: readonly Plain[], directory: string) => Plain;
  /** Like `call`, but needs no key and returns unknown values for the secrets. Only functions that decrypt have it. */
  readonly preview?: ProviderFunction["call"];
  /** Replaces `call` and `preview` for a function that marks parts of its result as sensitive. */
  readonly callWithMarks?: (
    args: readonly Plain[],
    directory: string,
    decrypts: boolean,
    advice?: InventoryAdvice,
  ) => Value;
  /** See `EagerFunction.divide`. Only a function that renders templates can have it. */
  readonly divideTemplate?: (args: readonly Value[], directory: string) => Division | undefined;
  /**
   * Checks the syntax of the template that the first argument names or contains. Only functions that render templates
   * have it.
   * @throws JinjaError if the template is invalid
   */
  readonly checkTemplate?: (argument: string, directory: string) => void;
}

/**
 * @module Defines how an HCL function declares its parameters, and whether they accept null, unknown or sensitive
 * values.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Path } from "../../values/path.ts";
import type { Type } from "../../values/type.ts";
import type { Division, Value } from "../../values/value.ts";

/** A parameter of a function in the expression language. */
export interface FunctionParameter {
  readonly name: string;
  /** The type that arguments are converted to. */
  readonly type: Type;
  /** Whether the argument may be null. By default, a null argument is an error and the function is not called. */
  readonly allowNull?: boolean;
  /**
   * Whether the argument may be unknown. By default, an unknown value at any depth makes the result unknown, and the
   * function is not called. With `"inside"`, the argument may contain unknown values but must be known itself.
   */
  readonly allowUnknown?: true | "inside";
  /**
   * Whether the function handles sensitive and ephemeral marks itself. By default, all marks are removed from the
   * argument and applied to the result. With `"inside"`, marks on the argument's elements are left for the function to
   * handle.
   */
  readonly allowMarked?: true | "inside";
  /**
   * The parts of the argument that the function never quotes in its error messages, such as `vault_password`. If only
   * these parts are sensitive, errors can be shown without redaction.
   */
  readonly neverQuoted?: readonly Path[];
  /** Whether the result does not inherit the marks of the `neverQuoted` parts, because the function marks it itself. */
  readonly absorbsMarks?: boolean;
}

/** An error that a function returns instead of a result. The message has no trailing full stop. */
export interface FunctionError {
  /** Set if the call fails only in the embedded engine. */
  readonly isUnsupported?: true;
  readonly error: string;
  /** The zero-based index of the invalid argument. */
  readonly argument?: number;
  /** Set if the user has not written the call. The error then has this summary, and does not name the function. */
  readonly summary?: string | undefined;
}

export const functionError = (error: string, argument?: number): FunctionError =>
  argument === undefined ? { error } : { error, argument };

export const isFunctionError = (result: object): result is FunctionError => "error" in result;

/** A function whose arguments are evaluated before it is called. */
export interface EagerFunction {
  readonly name: string;
  readonly params: readonly FunctionParameter[];
  /** The parameter that receives all arguments after the fixed ones. */
  readonly variadic?: FunctionParameter;
  /**
   * The return type, or a callback that derives it from the arguments. It determines the type of the unknown result
   * when the function cannot be called yet because an argument is unknown.
   */
  readonly returnType: Type | ((args: readonly Value[]) => Type | FunctionError);
  readonly call: (args: readonly Value[]) => Value | FunctionError;
  /**
   * Divides a result that is a sensitive string, given the arguments with their marks. The public parts must not depend
   * on a secret. Without this method, the whole result is a secret.
   */
  readonly divide?: (args: readonly Value[]) => Division | undefined;
}

/** A function that evaluates its arguments on demand and handles their diagnostics itself, as `try` and `can` do. */
export interface LazyFunction {
  readonly name: string;
  readonly callLazily: (args: readonly (() => EvaluationResult)[]) => Value | FunctionError;
}

export type FunctionDefinition = EagerFunction | LazyFunction;

/** The value of an expression, with the diagnostics that its evaluation produced. */
export interface EvaluationResult {
  readonly value: Value;
  readonly diagnostics: readonly Diagnostic[];
}

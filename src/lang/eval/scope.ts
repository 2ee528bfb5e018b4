/** @module Defines scopes, which provide the names and functions that an expression can use. */
import type { PathStep } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { FunctionDefinition } from "./function-definition.ts";

/** The names and functions that are available to an expression. */
export interface Scope {
  /**
   * Returns the value of a root name such as `var`, `local`, `each` or `path`, or undefined if the name is not defined.
   */
  readonly lookup: (name: string) => Value | undefined;
  /**
   * Resolves a reference such as `conn3x_file.a["web1"]` directly, or returns undefined to fall back to {@link lookup}.
   *
   * This avoids building a map of thousands of instances just to select one. `steps` holds the attribute names and keys
   * up to the first unknown or sensitive key.
   */
  readonly resolve?: (root: string, steps: readonly PathStep[]) => ReferenceResolution | undefined;
  /** Returns the value of a name that the innermost `for` binds. Unlike {@link lookup}, it never evaluates anything. */
  readonly lookupBound?: (name: string) => Value | undefined;
  /** Returns all top-level names, such as `var` and `local`, for "Did you mean" suggestions in error messages. */
  readonly names: () => Iterable<string>;
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
}

/**
 * The result of resolving a reference such as `var.a.b`: either a value or an error. `consumed` is the number of
 * attribute and index accesses that were resolved. The evaluator applies the rest to the value.
 */
export type ReferenceResolution =
  | { readonly value: Value; readonly consumed: number }
  | { readonly code: string; readonly summary: string; readonly detail: string };

/** Creates a scope from a fixed set of named values. */
export function createScope(
  values: Readonly<Record<string, Value>>,
  functions: ReadonlyMap<string, FunctionDefinition> = new Map(),
): Scope {
  return {
    lookup: (name) => (Object.hasOwn(values, name) ? values[name] : undefined),
    names: () => Object.keys(values),
    functions,
  };
}

/** Creates a nested scope whose local names, such as the variables of a `for`, shadow the names of the outer scope. */
export function createInnerScope(outer: Scope, locals: ReadonlyMap<string, Value>): Scope {
  return {
    lookup: (name) => locals.get(name) ?? outer.lookup(name),
    lookupBound: (name) => locals.get(name),
    resolve: (root, steps) => (locals.has(root) ? undefined : outer.resolve?.(root, steps)),
    names: () => [...locals.keys(), ...outer.names()],
    functions: outer.functions,
  };
}

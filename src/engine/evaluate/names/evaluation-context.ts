/** @module Defines the evaluation context that all phases of a run share. */
import type { Variable } from "../../../compiler/index.ts";
import type { FunctionDefinition } from "../../../lang/eval/function-definition.ts";
import type { Resolution } from "../../../lang/eval/scope.ts";
import type { PathStep } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { ResourceAccess } from "../resources/resource-values.ts";
import type { Constraint } from "../variables/constraint.ts";

/** The modules, variables and functions that expressions can use. They are the same in every phase of a run. */
export interface EvaluationContext {
  readonly root: ModuleInstance;
  /** The values of the root module's variables. */
  readonly variables: ReadonlyMap<string, Value>;
  /** The raw values of the root module's variables, before type conversion. */
  readonly rawVariables: ReadonlyMap<string, Value>;
  /** The type constraints of the variables in all modules. */
  readonly constraints: ReadonlyMap<Variable, Constraint>;
  /**
   * Checks whether a local value, variable or output is independent of all resources. `name` includes the module path.
   */
  readonly isFixed: (name: string) => boolean;
  /** The resource types that the configuration uses or the provider offers. */
  readonly resourceTypes: ReadonlySet<string>;
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  readonly workspace: string;
  /**
   * An optional resolver that takes precedence over normal name resolution. It returns undefined for names that it does
   * not handle.
   */
  readonly elsewhere?: (
    root: string,
    steps: readonly PathStep[],
    module: ModuleInstance,
  ) => Resolution | undefined;
  /** The cache for named values that do not depend on any resource. */
  readonly fixed: Map<string, CachedValue>;
}

/** A cached named value, with the resource accesses that were recorded while evaluating it. */
export interface CachedValue {
  readonly value: Value;
  readonly accesses: readonly ResourceAccess[];
  /**
   * The sum of the versions of the accessed resources at evaluation time. It is set only for partly unknown values, to
   * detect when they are stale.
   */
  readonly version?: number;
}

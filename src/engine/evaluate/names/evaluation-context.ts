/** @module Defines the evaluation context that all phases of a run share. */
import type { VariableBlock } from "../../../compiler/index.ts";
import type { FunctionDefinition } from "../../../lang/eval/function-definition.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import type { PathStep } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { ResourceAccess } from "../resources/resource-values.ts";
import type { VariableTypeConstraint } from "../variables/type-constraint.ts";

/** The modules, variables and functions that expressions can use. They are the same in every phase of a run. */
export interface EvaluationContext {
  readonly root: ModuleInstance;
  /** The values of the root module's variables. */
  readonly variables: ReadonlyMap<string, Value>;
  /** The raw values of the root module's variables, before type conversion. */
  readonly rawVariables: ReadonlyMap<string, Value>;
  /** The type constraints of the variables in all modules. */
  readonly constraints: ReadonlyMap<VariableBlock, VariableTypeConstraint>;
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
  ) => ReferenceResolution | undefined;
  /** The cache for locals, variables and outputs that do not depend on any resource. */
  readonly fixed: Map<string, CachedValue>;
}

/** The cached value of a local, variable or output, together with the resources that were read to compute it. */
export interface CachedValue {
  readonly value: Value;
  readonly accesses: readonly ResourceAccess[];
  /**
   * A stamp for cache invalidation: the sum of the version counters of the resources that were read. Only partly
   * unknown values have one, because only they can change.
   */
  readonly version?: number;
}

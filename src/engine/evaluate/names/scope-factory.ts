/**
 * @module Creates the scopes in which expressions are evaluated. A scope resolves references to variables, locals,
 * module outputs, resources, `path`, `each` and `count`.
 */

import { keptHostsRoot } from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { inModule } from "../../../values/address.ts";
import { stringValue, tupleValue } from "../../../values/value.ts";
import { resolveEphemeral } from "../ephemeral/resolve-ephemeral.ts";
import { isDirectLookupRoot, resolveDirectLookup } from "../hosts/optimize-step-references.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { resolveModule } from "../modules/module-outputs.ts";
import { resolveData, resolveResource } from "../resources/resolve-resource.ts";
import {
  type RecordedResourceReference,
  type ResourceValueReader,
  unknownResources,
} from "../resources/resource-values.ts";
import { resolveVariable } from "../variables/variable-values.ts";
import {
  circuitOnlyError,
  circuitOnlyRoots,
  reservedRoots,
  resolveBuiltinName,
  rootNames,
} from "./builtin-names.ts";
import type { EvaluationContext } from "./evaluation-context.ts";
import type { InstanceBindings } from "./instance-bindings.ts";
import { resolveLocal } from "./local-values.ts";
import { createValueResolver } from "./named-values.ts";
import { incompleteReferenceError } from "./reference-errors.ts";

/**
 * Creates the scopes for evaluating expressions in one phase (plan or apply). All of them share the same resource
 * values and cache.
 */
export interface ScopeFactory {
  /**
   * Returns the scope for evaluating the expressions of one instance.
   *
   * @param accesses receives the resource accesses that occur during evaluation
   * @param module the module in which names are resolved, which defaults to the root module
   */
  scope(self: InstanceBindings, accesses?: RecordedResourceReference[], module?: ModuleInstance): Scope;
}

/**
 * Creates a factory for the scopes that resolve references in expressions during one plan or one apply.
 *
 * @param report receives the diagnostics from evaluating local values, module variables and module outputs
 */
export function createScopeFactory(
  evalContext: EvaluationContext,
  values: ResourceValueReader,
  report: DiagnosticCallback,
): ScopeFactory {
  const resources = values === unknownResources ? (evalContext.hostData ?? values) : values;

  function scope(
    self: InstanceBindings,
    accesses?: RecordedResourceReference[],
    module: ModuleInstance = evalContext.root,
  ): Scope {
    return {
      functions: evalContext.functions,
      names: () => [...rootNames(self), ...evalContext.resourceTypes],
      lookup: () => undefined,
      // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a flat list with one case for each root name
      resolve(root, steps) {
        const [first] = steps;
        const elsewhere = evalContext.elsewhere?.(root, steps, module);
        if (elsewhere !== undefined) return elsewhere;
        if (isDirectLookupRoot(root)) return resolveDirectLookup(resources, root, steps, module, accesses);
        if (root === keptHostsRoot && first !== undefined && "key" in first) {
          const host = evalContext.keptHosts?.get(inModule(module.address, first.key));
          return { value: tupleValue(host === undefined ? [] : [stringValue(host)]), consumed: 1 };
        }
        const isResource = evalContext.resourceTypes.has(root);
        if (circuitOnlyRoots.has(root)) return circuitOnlyError(root);
        if (!isResource && !reservedRoots.has(root)) return undefined;
        if (root === "self" && self.object !== undefined) return { value: self.object, consumed: 0 };
        if (first === undefined || "index" in first) return incompleteReferenceError(root);
        const name = "attribute" in first ? first.attribute : first.key;
        if (isResource) return resolveResource(resources, `${root}.${name}`, steps, module, accesses);
        if (root === "var") return resolveVariable(resolver, name, steps[1], module, accesses);
        if (root === "data") return resolveData(resources, name, steps, module, accesses);
        if (root === "ephemeral") return resolveEphemeral(evalContext, name, steps[1], module);
        if (root === "local") return resolveLocal(resolver, name, steps[1], module, accesses);
        if (root === "module") return resolveModule(resolver, steps, name, module, accesses);
        return resolveBuiltinName(root, name, self, module, evalContext.workspace);
      },
    };
  }

  const resolver = createValueResolver({ evalContext, scope, report }, resources);
  return { scope };
}

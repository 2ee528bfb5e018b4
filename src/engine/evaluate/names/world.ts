/**
 * @module Creates the scopes in which expressions are evaluated. A scope resolves variables, local values, module
 * outputs, paths, `each`, `count`, and the resources that are known in the current phase.
 */
import type { Report } from "../../../diagnostics/diagnostic.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { isMeaningRoot, resolveMeaning } from "../hosts/host-instances.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { resolveModule } from "../modules/module-outputs.ts";
import { resolveData, resolveResource } from "../resources/resolve-resource.ts";
import type { Access, ResourceValues } from "../resources/resource-values.ts";
import { resolveVariable } from "../variables/variable-values.ts";
import { resolveLocal } from "./local-values.ts";
import { createFinding } from "./named-values.ts";
import { knownRoots, ofCircuits, onlyInCircuits, resolveOwn, rootNames } from "./own-names.ts";
import type { Self } from "./self.ts";
import type { Surroundings } from "./surroundings.ts";
import { incomplete } from "./unresolved.ts";

/** Creates evaluation scopes that share the resource values and the named value cache of one phase. */
export interface World {
  /**
   * Returns the scope for evaluating the expressions of one instance.
   *
   * @param accesses receives the resource accesses that occur during evaluation
   * @param module the module in which names are resolved, which defaults to the root module
   */
  scope(self: Self, accesses?: Access[], module?: ModuleInstance): Scope;
}

/**
 * Creates the scope factory for one phase.
 *
 * @param report receives the diagnostics of local values, module variables and module outputs, once per value
 */
export function createWorld(surroundings: Surroundings, resources: ResourceValues, report: Report): World {
  function scope(self: Self, accesses?: Access[], module: ModuleInstance = surroundings.root): Scope {
    return {
      functions: surroundings.functions,
      names: () => [...rootNames(self), ...surroundings.resourceTypes],
      lookup: () => undefined,
      resolve(root, steps) {
        const [first] = steps;
        const elsewhere = surroundings.elsewhere?.(root, steps, module);
        if (elsewhere !== undefined) return elsewhere;
        if (isMeaningRoot(root)) return resolveMeaning(resources, root, steps, module, accesses);
        const isResource = surroundings.resourceTypes.has(root);
        if (ofCircuits.has(root)) return onlyInCircuits(root);
        if (!isResource && !knownRoots.has(root)) return undefined;
        if (root === "self" && self.object !== undefined) return { value: self.object, consumed: 0 };
        if (first === undefined || "index" in first) return incomplete(root);
        const name = "attribute" in first ? first.attribute : first.key;
        if (isResource) return resolveResource(resources, `${root}.${name}`, steps, module, accesses);
        if (root === "var") return resolveVariable(finding, name, steps[1], module, accesses);
        if (root === "data") return resolveData(resources, name, steps, module, accesses);
        if (root === "local") return resolveLocal(finding, name, module, accesses);
        if (root === "module") return resolveModule(finding, steps, name, module, accesses);
        return resolveOwn(root, name, self, module, surroundings.workspace);
      },
    };
  }

  const finding = createFinding({ surroundings, scope, report }, resources);
  return { scope };
}

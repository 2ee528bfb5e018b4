/** @module Validates the `hosts` argument of each circuit before any step uses it. */
import { type Circuit, hostsLocalName } from "../../../compiler/index.ts";
import type { ProviderSchema } from "../../../core/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { isEntries } from "../../../values/nested-values.ts";
import { dynamicType } from "../../../values/type.ts";
import { isMarked, objectValue, unknownValue, type Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { createScopeFactory, type ScopeFactory } from "../names/scope-factory.ts";
import { unknownResources } from "../resources/resource-values.ts";
import { anyTypeConstraint } from "../variables/type-constraint.ts";
import { checkHosts, type HostValidationResult } from "./host-values.ts";

/**
 * Reports invalid host definitions in all circuits. Values that depend on resources are still unknown and are skipped.
 */
export function checkCircuitHosts(
  modules: readonly ModuleInstance[],
  evalContext: EvaluationContext,
  schema: ProviderSchema,
  problems: DiagnosticCollector,
): void {
  const check = createHostsChecker(evalContext, schema);
  for (const module of modules) {
    // Evaluation errors are omitted here because they are reported when a step needs the hosts.
    for (const circuit of module.configuration.circuits) problems.reportAll(check(circuit, module).problems);
  }
}

/**
 * Overrides for the locals that contain invalid host definitions, keyed by module and local name. Each invalid part is
 * replaced by an unknown value so that validation can continue.
 */
export type InvalidHostOverrides = ReadonlyMap<ModuleInstance, ReadonlyMap<string, Value>>;

/** Reports all host errors, and returns replacement values in which the invalid hosts and settings are unknown. */
export function findUsableHosts(
  modules: readonly ModuleInstance[],
  evalContext: EvaluationContext,
  schema: ProviderSchema,
  problems: DiagnosticCollector,
): InvalidHostOverrides {
  const check = createHostsChecker(evalContext, schema);
  const checkModule = (module: ModuleInstance): ReadonlyMap<string, Value> => {
    const values = new Map<string, Value>();
    for (const circuit of module.configuration.circuits) {
      const checked = check(circuit, module);
      problems.reportAll(checked.unevaluated);
      problems.reportAll(checked.problems);
      if (checked.problems.length === 0 && checked.unevaluated.length === 0) continue;
      const name = hostsLocalName(circuit.name);
      const local = module.configuration.locals.get(name);
      if (local !== undefined)
        values.set(name, replaceInvalidHosts(evaluate(local.expression, checked.scope).value, checked));
    }
    return values;
  };
  return new Map(modules.map((module) => [module, checkModule(module)]));
}

type HostsChecker = (
  circuit: Circuit,
  module: ModuleInstance,
) => HostValidationResult & { readonly scope: Scope };

function createHostsChecker(evalContext: EvaluationContext, schema: ProviderSchema): HostsChecker {
  // Use a throwaway cache. All resources are still unknown here, so these results must not leak into planning.
  const createScopes = (changed: Partial<EvaluationContext>): ScopeFactory =>
    createScopeFactory({ ...evalContext, ...changed, fixed: new Map() }, unknownResources, () => undefined);
  const scopes = createScopes({});
  const anyTypes = new Map(
    [...evalContext.constraints.keys()].map((variable) => [variable, anyTypeConstraint]),
  );
  const rawScopes = createScopes({ variables: evalContext.rawVariables, constraints: anyTypes });
  const ssh = schema.provider.blocks.ssh!;
  return ({ hosts }, module) => {
    const scope = scopes.scope({}, undefined, module);
    const { locals } = module.configuration;
    return {
      ...checkHosts({ hosts, locals, scope, rawScope: rawScopes.scope({}, undefined, module), ssh }),
      scope,
    };
  };
}

/** Returns the host map with every invalid host or setting replaced by an unknown value. */
function replaceInvalidHosts(all: Value, { unusable }: HostValidationResult): Value {
  const unknown = unknownValue(dynamicType);
  // If the whole map is sensitive, its host names must not end up in instance addresses.
  if (!isEntries(all.data) || isMarked(all, "sensitive")) return unknown;
  const hosts = [...all.data].map(([name, host]): [string, Value] => {
    const invalidSettings = unusable.get(name);
    if (invalidSettings === undefined) return [name, host];
    if (!isEntries(host.data)) return [name, unknown];
    const settings = [...host.data].map(([key, value]): [string, Value] => [
      key,
      invalidSettings.has(key) ? unknown : value,
    ]);
    return [name, objectValue(new Map(settings))];
  });
  return objectValue(new Map(hosts));
}

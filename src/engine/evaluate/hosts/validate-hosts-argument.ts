/**
 * @module Validates the `hosts` argument of each `circuit` block, which defines the hosts that the block's steps run
 * on.
 */

import { type Circuit, hostsLocalName } from "../../../compiler/index.ts";
import type { ProviderSchema } from "../../../core/index.ts";
import { appendDetail, type Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { dynamicType } from "../../../values/type.ts";
import { isMarked, objectValue, unknownValue, type Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { qualifiedValueName, type ResourceDependencyLookup } from "../names/reference-index.ts";
import { createScopeFactory, type ScopeFactory } from "../names/scope-factory.ts";
import { unknownResources } from "../resources/resource-values.ts";
import { anyTypeConstraint } from "../variables/type-constraint.ts";
import { checkDynamicHosts } from "./dynamic-hosts.ts";
import { readHostGroups } from "./host-groups.ts";
import type { RejectedHosts } from "./rejected-hosts.ts";
import { checkHosts, type HostValidationResult } from "./validate-host-definition.ts";

/** The parts of a loaded configuration that are needed to validate its hosts. */
interface HostsContext {
  readonly modules: readonly ModuleInstance[];
  readonly evalContext: EvaluationContext;
  readonly references: ResourceDependencyLookup;
}

/**
 * Returns the errors for invalid host definitions in the `hosts` argument of every `circuit` block. Values that depend
 * on resources are skipped, because they are still unknown.
 */
export function checkCircuitHosts(context: HostsContext, schema: ProviderSchema): readonly Diagnostic[] {
  const check = createHostsChecker(context, schema);
  // Errors from evaluating the `hosts` expression are reported later, when a step uses it.
  return context.modules.flatMap((module) =>
    module.configuration.circuits.flatMap((circuit) => check(circuit, module).problems),
  );
}

/**
 * Validates the hosts again after their data sources have been read. Each error of a host names these data sources.
 *
 * @param isNeeded whether the run includes a host. The problems of other hosts are not reported.
 * @returns the value of `rejectedHosts` in the evaluation context
 */
export function rejectInvalidHosts(
  context: HostsContext,
  schema: ProviderSchema,
  problems: DiagnosticCollector,
  isNeeded: (host: string, groups: readonly string[]) => boolean,
): ReadonlyMap<string, RejectedHosts> {
  const check = createHostsChecker(context, schema);
  const byLocal = new Map<string, RejectedHosts>();
  for (const module of context.modules)
    for (const circuit of module.configuration.circuits) {
      const { problems: found, unusable, scope } = check(circuit, module);
      if (found.length === 0) continue;
      const { data } = evaluate(circuit.hosts, scope).value;
      const sources = context.references.valuesOf(module, [circuit.hosts]).join(" and ");
      const rejected = new Map();
      for (const problem of found) {
        const { host, severity } = problem;
        if (host === undefined || severity !== "error" || !isEntries(data)) {
          problems.report(problem);
          continue;
        }
        const groups = readHostGroups(data.get(host)!) ?? [];
        rejected.set(host, { groups, invalid: unusable.get(host) });
        if (!isNeeded(host, groups)) continue;
        problems.report(sources === "" ? problem : appendDetail(problem, `The hosts come from ${sources}.`));
        problems.failedHosts.add(host);
      }
      byLocal.set(qualifiedValueName(module, "local", hostsLocalName(circuit.name)), rejected);
    }
  return byLocal;
}

/**
 * Overrides for the locals that contain invalid host definitions, keyed by module and local name. Each invalid part is
 * replaced by an unknown value so that validation can continue.
 */
export type InvalidHostOverrides = ReadonlyMap<ModuleInstance, ReadonlyMap<string, Value>>;

/**
 * Reports all errors in the host definitions. Returns copies of the affected host maps with the invalid parts replaced
 * by unknown values, so that validation can continue.
 */
export function findUsableHosts(
  context: HostsContext,
  schema: ProviderSchema,
  problems: DiagnosticCollector,
): InvalidHostOverrides {
  const check = createHostsChecker(context, schema);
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
  return new Map(context.modules.map((module) => [module, checkModule(module)]));
}

type HostsArgumentValidator = (
  circuit: Circuit,
  module: ModuleInstance,
) => HostValidationResult & { readonly scope: Scope };

function createHostsChecker(
  { evalContext, references }: HostsContext,
  schema: ProviderSchema,
): HostsArgumentValidator {
  // Use a separate cache for evaluated values. All resources are still unknown here, so these values must not be reused
  // during planning.
  const createScopes = (changed: Partial<EvaluationContext>): ScopeFactory =>
    createScopeFactory({ ...evalContext, ...changed, fixed: new Map() }, unknownResources, () => undefined);
  const scopes = createScopes({});
  const anyTypes = new Map(
    [...evalContext.constraints.keys()].map((variable) => [variable, anyTypeConstraint]),
  );
  const rawScopes = createScopes({ variables: evalContext.rawVariables, constraints: anyTypes });
  const ssh = schema.provider.blocks.ssh!;
  // A procedure has no state, so it never removes a host.
  const removesHosts = evalContext.root.configuration.procedure === undefined;
  return (circuit, module) => {
    const { hosts } = circuit;
    const scope = scopes.scope({}, undefined, module);
    const { locals } = module.configuration;
    const checked = checkHosts({
      hosts,
      locals,
      scope,
      rawScope: rawScopes.scope({}, undefined, module),
      ssh,
    });
    const missing = removesHosts ? checkDynamicHosts(circuit, module, scope, references) : [];
    return { ...checked, problems: [...checked.problems, ...missing], scope };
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

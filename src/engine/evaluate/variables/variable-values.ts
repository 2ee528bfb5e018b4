/**
 * @module Resolves references to input variables. The root module's values are supplied by the user, and a child
 * module's values come from its module call.
 */
import { hostEntryAttribute, type VariableBlock, whenVariable } from "../../../compiler/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import type { Expression, ObjectExpression } from "../../../lang/hcl/syntax-tree.ts";
import type { Path, PathStep } from "../../../values/path.ts";
import { objectValue, unknownValue, type Value } from "../../../values/value.ts";
import { addFailingHosts } from "../add-hosts-to-errors.ts";
import { DiagnosticCollector } from "../diagnostic-collector.ts";
import { toDirectLookups } from "../hosts/optimize-step-references.ts";
import { resolveHostMap } from "../hosts/resolve-host-map.ts";
import { evaluateMapEntry } from "../modules/evaluate-map-entry.ts";
import type { ModuleInstance, ParentModuleCall } from "../modules/module-instance.ts";
import { evaluateInModule, type NamedValueResolver } from "../names/named-values.ts";
import { undeclaredReferenceError } from "../names/reference-errors.ts";
import { qualifiedValueName } from "../names/reference-index.ts";
import type { RecordedResourceReference } from "../resources/resource-values.ts";
import { warnAboutDroppedAttributes } from "./dropped-attributes.ts";
import { findSubexpression } from "./input-value.ts";
import { checkVariable, prepareModuleInput } from "./variables.ts";

/**
 * Resolves `var.NAME` in a module.
 *
 * @param step the index or attribute after the variable name, such as `["web1"]` in `var.ports["web1"]`
 */
export function resolveVariable(
  resolver: NamedValueResolver,
  name: string,
  step: PathStep | undefined,
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): ReferenceResolution {
  const { variables } = module.configuration;
  const variable = variables.get(name);
  if (variable === undefined) return undeclaredReferenceError("variable", name, variables.keys());
  if (module.caller === undefined) return { value: resolver.evalContext.variables.get(name)!, consumed: 1 };
  const location = qualifiedValueName(module, "var", name);
  if (variable.hostValidations !== undefined)
    return resolveHostVariable(resolver, variable, step, module, accesses);
  const entry = resolver.evalContext.isFixed(location)
    ? undefined
    : evaluateVariableEntry(resolver, variable, module.caller, step, accesses);
  if (entry !== undefined) return { value: entry, consumed: 2 };
  const value = resolver.named(location, accesses, (own, cache) =>
    evaluateModuleVariable(resolver, variable, module.caller!.call.inputs.get(name), module, own, (value) =>
      // Copy the list of resource reads, because evaluating the variable's validation rules appends to it.
      cache.set(location, { value, accesses: [...own] }),
    ),
  );
  return { value, consumed: 1 };
}

/** Resolves a variable that the caller sets per host. Each host's value is converted and validated separately. */
function resolveHostVariable(
  resolver: NamedValueResolver,
  variable: VariableBlock,
  step: PathStep | undefined,
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): ReferenceResolution {
  const { module: from, call, self } = module.caller!;
  const name = qualifiedValueName(module, "var", variable.name);
  const map = { name, expression: call.inputs.get(variable.name)!, module: from, self };
  const toEntry = (value: Value): Value => objectValue({ [hostEntryAttribute]: value });
  return resolveHostMap(resolver, map, step, accesses, (onHost, entry, own, keep) => {
    const argument = (entry as ObjectExpression).items[0]!.value;
    return toEntry(
      evaluateModuleVariable(onHost, variable, argument, module, own, (value) => keep(toEntry(value))),
    );
  });
}

/**
 * Evaluates a single entry of a map variable, as an optimization. Returns undefined if the variable's type, validation
 * rules or sensitivity require evaluating the whole map.
 */
function evaluateVariableEntry(
  { scope }: NamedValueResolver,
  { name, type, validations, sensitive, ephemeral }: VariableBlock,
  { module, call, self }: ParentModuleCall,
  step: PathStep | undefined,
  accesses: RecordedResourceReference[] | undefined,
): Value | undefined {
  const expression = call.inputs.get(name);
  if (expression === undefined || type !== undefined || validations.length > 0 || sensitive || ephemeral)
    return undefined;
  return evaluateMapEntry(expression, step, (own) => scope(self, own, module), accesses);
}

/**
 * Evaluates the `when` condition of a module call for all hosts at once. Any error lists the hosts on which it occurs.
 */
const evaluateWithHostErrors: typeof evaluateInModule = (resolver, expression, module, self, accesses) => {
  const found: Diagnostic[] = [];
  const value = evaluateInModule(
    { ...resolver, report: (one) => found.push(one) },
    expression,
    module,
    self,
    accesses,
  );
  for (const one of addFailingHosts(found, expression, resolver.scope(self, [], module)))
    resolver.report(one);
  return value;
};

/**
 * Evaluates, converts and validates a variable of a child module.
 *
 * @param expression the caller's argument, if it is set
 * @param keep caches the value before validation, because the validation rules refer to it
 */
function evaluateModuleVariable(
  resolver: NamedValueResolver,
  variable: VariableBlock,
  expression: Expression | undefined,
  module: ModuleInstance,
  accesses: RecordedResourceReference[],
  keep: (value: Value) => void,
): Value {
  const { constraints, functions } = resolver.evalContext;
  const { module: from, call, self } = module.caller!;
  const valueOfInput = variable.name === whenVariable ? evaluateWithHostErrors : evaluateInModule;
  const argument = expression && valueOfInput(resolver, toDirectLookups(expression), from, self, accesses);
  const problems = new DiagnosticCollector();
  const constraint = constraints.get(variable)!;
  const rangeOf = (path: Path) => findSubexpression(expression!, path);
  const input = argument && {
    value: argument,
    source: `module "${call.member?.name ?? call.name}"`,
    rangeOf,
  };
  // Modules without circuits behave as in OpenTofu, where passing a larger object is common.
  if (argument && module.configuration.circuits.length > 0 && !variable.isGenerated)
    problems.reportAll(warnAboutDroppedAttributes(variable, constraint.type, argument, expression!));
  const value = prepareModuleInput(variable, input, { constraint, functions }, problems);
  keep(value);
  for (const rules of [variable, ...(variable.hostValidations ?? [])])
    checkVariable(rules, resolver.scope({}, accesses, module), problems);
  for (const problem of problems.all)
    resolver.report({ ...problem, detail: `${problem.detail}\nIn ${module.address}.` });
  return problems.failed ? unknownValue(constraint.type) : value;
}

/**
 * @module Resolves references to input variables. The root module's values are supplied by the user, and a child
 * module's values come from its module call.
 */
import { type Variable, whenVariable } from "../../../compiler/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Resolution } from "../../../lang/eval/scope.ts";
import type { Path, PathStep } from "../../../values/path.ts";
import { unknownValue, type Value } from "../../../values/value.ts";
import { namingHosts } from "../failing-hosts.ts";
import { meaningOf } from "../hosts/host-instances.ts";
import type { Caller, ModuleInstance } from "../modules/module-instance.ts";
import { oneEntry } from "../modules/one-entry.ts";
import { evaluated, type Finding } from "../names/named-values.ts";
import { valueName } from "../names/reference-index.ts";
import { missing } from "../names/unresolved.ts";
import { Problems } from "../problems.ts";
import type { Access } from "../resources/resource-values.ts";
import { partAt } from "./input-value.ts";
import { checkVariable, inputFor } from "./variables.ts";

/**
 * Resolves `var.NAME` in a module.
 *
 * @param step the traversal step that follows the variable name, which may select a single map entry
 */
export function resolveVariable(
  finding: Finding,
  name: string,
  step: PathStep | undefined,
  module: ModuleInstance,
  accesses: Access[] | undefined,
): Resolution {
  const { variables } = module.configuration;
  const variable = variables.get(name);
  if (variable === undefined) return missing("variable", name, variables.keys());
  if (module.caller === undefined) return { value: finding.surroundings.variables.get(name)!, consumed: 1 };
  const location = valueName(module, "var", name);
  const entry = finding.surroundings.isFixed(location)
    ? undefined
    : variableEntry(finding, variable, module.caller, step, accesses);
  if (entry !== undefined) return { value: entry, consumed: 2 };
  const value = finding.named(location, accesses, (own, memory) =>
    moduleVariable(finding, variable, module, own, (value) =>
      // The accesses are copied because the variable's validation rules append to the same array.
      memory.set(location, { value, accesses: [...own] }),
    ),
  );
  return { value, consumed: 1 };
}

/**
 * Evaluates a single entry of a map variable. Returns undefined if the whole value must be evaluated, because types,
 * validation rules and marks apply to the entire value.
 */
function variableEntry(
  { scope }: Finding,
  { name, type, validations, sensitive, ephemeral }: Variable,
  { module, call, self }: Caller,
  step: PathStep | undefined,
  accesses: Access[] | undefined,
): Value | undefined {
  const expression = call.inputs.get(name);
  if (expression === undefined || type !== undefined || validations.length > 0 || sensitive || ephemeral)
    return undefined;
  return oneEntry(expression, step, (own) => scope(self, own, module), accesses);
}

/**
 * Evaluates the `when` condition of a module call, which is a single expression over all hosts, and adds the failing
 * hosts to its errors.
 */
const evaluatedByHost: typeof evaluated = (finding, expression, module, self, accesses) => {
  const found: Diagnostic[] = [];
  const value = evaluated(
    { ...finding, report: (one) => found.push(one) },
    expression,
    module,
    self,
    accesses,
  );
  for (const one of namingHosts(found, expression, finding.scope(self, [], module))) finding.report(one);
  return value;
};

/**
 * Evaluates, converts and validates a variable of a child module.
 *
 * @param keep caches the value before validation, because the validation rules refer to it
 */
function moduleVariable(
  finding: Finding,
  variable: Variable,
  module: ModuleInstance,
  accesses: Access[],
  keep: (value: Value) => void,
): Value {
  const { constraints, functions } = finding.surroundings;
  const { module: from, call, self } = module.caller!;
  const expression = call.inputs.get(variable.name);
  const valueOfInput = variable.name === whenVariable ? evaluatedByHost : evaluated;
  const given = expression && valueOfInput(finding, meaningOf(expression), from, self, accesses);
  const problems = new Problems();
  const constraint = constraints.get(variable)!;
  const rangeOf = (path: Path) => partAt(expression!, path);
  const input = given && { value: given, source: `module "${call.member?.name ?? call.name}"`, rangeOf };
  const value = inputFor(variable, input, { constraint, functions }, problems);
  keep(value);
  checkVariable(variable, finding.scope({}, accesses, module), problems);
  for (const problem of problems.all)
    finding.report({ ...problem, detail: `${problem.detail}\nIn ${module.address}.` });
  return problems.failed ? unknownValue(constraint.type) : value;
}

/** @module Determines which values of a module differ between hosts if its caller sets some variables per host. */
import type { DirectoryDeclarations } from "../declare/collect-declarations.ts";
import type { CircuitDeclaration, ModuleCallDeclaration } from "../declare/declaration.ts";
import { resourceName } from "../generated-names.ts";
import type { Configuration } from "../model.ts";
import { findHostDependencies } from "./host-dependencies.ts";
import { type CallHostOutputs, type ModuleHostValues, usesHostValues } from "./host-values.ts";

/** Returns the names of the arguments of a module call whose values differ between hosts. */
export const listHostArguments = (
  { call }: ModuleCallDeclaration,
  circuit: CircuitDeclaration,
): readonly string[] =>
  [...call.inputs].flatMap(([name, value]) => (findHostDependencies(value, circuit).isPerHost ? [name] : []));

/**
 * Finds the local values and nested outputs that depend on the given variables.
 *
 * @param declare returns the declarations of a module
 */
export function analyseModule(
  module: Configuration,
  variables: readonly string[],
  declare: (module: Configuration) => DirectoryDeclarations,
): ModuleHostValues {
  const found = declare(module);
  const values = {
    variables: new Set(variables),
    locals: new Set<string>(),
    calls: new Map<string, CallHostOutputs>(),
  };
  const listHostOutputs = (call: ModuleCallDeclaration, circuit: CircuitDeclaration): readonly string[] => {
    const [called, names] = [call.call.configuration, listHostArguments(call, circuit)];
    if (called === undefined || names.length === 0) return [];
    const inner = analyseModule(called, names, declare);
    return declare(called).outputs.flatMap((one) =>
      usesHostValues(one.expression, inner) ? [one.name] : [],
    );
  };
  const count = () =>
    [...values.calls.values()].reduce((sum, one) => sum + one.outputs.length, values.locals.size);
  // Local values and module calls can refer to each other in any order, so repeat until nothing is added.
  for (let before = -1; before !== count();) {
    before = count();
    for (const { name, expression } of found.locals)
      if (usesHostValues(expression, values)) values.locals.add(name);
    for (const circuit of found.circuits) {
      for (const call of circuit.calls) {
        // The author of the module already treats these outputs as maps.
        const expected = listHostOutputs(call, circuit);
        const outputs = listHostOutputs(call, { ...circuit, hostValues: values }).filter(
          (name) => !expected.includes(name),
        );
        const shape = { outputs, hasForEach: call.forEach !== undefined, runOnce: call.runOnce };
        if (outputs.length > 0) values.calls.set(resourceName(circuit.name, call.name), shape);
      }
    }
  }
  return values;
}

/** @module Finds the commands that `-adopt` cannot record, because the configuration needs their output. */
import { visitExpression } from "../../../compiler/index.ts";
import { providerSchema } from "../../../core/index.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { ModuleInstance } from "../../evaluate/modules/module-instance.ts";

/**
 * Returns the addresses of the resources whose results, such as `stdout`, may be used. An object can pass through
 * locals and modules before the attribute is read, so every resource that such an expression depends on counts.
 */
export function findUsedResults({
  resources,
  modules,
  references,
}: LoadedConfiguration): ReadonlySet<string> {
  const resultNames = new Set(
    [...providerSchema.resources.values()].flatMap(({ attributes }) =>
      Object.keys(attributes).filter((name) => attributes[name]!.recordedAs === null),
    ),
  );
  const readsResult = (expression: Expression) =>
    listReadNames(expression).some((name) => resultNames.has(name));
  const used = new Set<string>();
  const search = (module: ModuleInstance, expressions: readonly Expression[], forEach?: Expression): void => {
    const reading = expressions.filter(readsResult);
    if (reading.length === 0) return;
    for (const address of references.valuesOf(module, forEach ? [...reading, forEach] : reading))
      used.add(address);
  };
  for (const { resource, module, decoder, lifecycle } of resources.values()) {
    const { address, forEach, count, enabled } = resource;
    const [pre, post] = [lifecycle.preconditions, lifecycle.postconditions].map((conditions) =>
      conditions.map(({ condition }) => condition),
    );
    const meta = [forEach, count, enabled].filter((one) => one !== undefined);
    search(module, [...meta, ...decoder.expressions, ...pre!, ...post!], forEach);
    if (post!.some(readsResult)) used.add(address);
  }
  for (const module of modules) {
    const { locals, outputs, checks, modules: calls } = module.configuration;
    search(module, [
      ...[...locals.values(), ...outputs.values()].map(({ expression }) => expression),
      ...checks.flatMap(({ assertions }) => assertions.map(({ condition }) => condition)),
    ]);
    for (const { inputs, forEach } of calls.values()) search(module, [...inputs.values()], forEach);
  }
  return used;
}

/** Returns the names that an expression has as an attribute or as a string, as in `lookup(x, "stdout")`. */
function listReadNames(expression: Expression): readonly string[] {
  const names: string[] = [];
  visitExpression(expression, (node) => {
    if (node.kind === "attributeAccess") names.push(node.name);
    if (node.kind === "splat") for (const step of node.steps) if ("name" in step) names.push(step.name);
    if (node.kind === "template" && node.parts.length === 1 && node.parts[0]!.kind === "literal")
      names.push(node.parts[0]!.value);
  });
  return names;
}

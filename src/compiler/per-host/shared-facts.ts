/** @module Adapts the facts resource of a circuit whose facts are read through `circuit.NAME.hosts`. */
import { findReferences } from "../../lang/eval/references.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { collectResourceExpressions } from "../lower/expressions.ts";
import { withKnownInPlan } from "../lower/facts.ts";
import type { CompiledMembers, ModuleCall, NamedExpression, Resource } from "../model.ts";

/**
 * Makes two changes to each resource that gathers shared facts:
 *
 * - It drops the dependencies that need those facts themselves. A database circuit can then read the addresses of the
 *   application hosts, although the application's circuit depends on it.
 * - It sets `known_in_plan` if the facts may determine the instances of a step.
 */
export function adaptSharedFacts(
  { resources, calls }: CompiledMembers,
  locals: readonly NamedExpression[],
): readonly Resource[] {
  if (!resources.some(({ origin }) => origin?.sharesFacts)) return resources;
  const values = new Map(
    locals.map(({ name, expression }) => [`local.${name}`, listAddresses([expression])]),
  );
  const graph = new Map<string, readonly string[]>([
    ...values,
    ...resources.map((one) => [one.address, listDependencies(one)] as const),
    ...calls.map(
      (call) => [`module.${call.name}`, [...listAddresses(listArguments(call)), ...call.dependsOn]] as const,
    ),
  ]);
  const forInstances = findReachable(
    listAddresses([...resources.flatMap(({ forEach }) => forEach ?? []), ...calls.flatMap(listArguments)]),
    values,
  );
  return resources.map((resource) => {
    if (!resource.origin?.sharesFacts) return resource;
    const { address } = resource;
    const dependsOn = resource.dependsOn.filter((other) => !findReachable([other], graph).has(address));
    const adapted = { ...resource, dependsOn };
    graph.set(address, listDependencies(adapted));
    return forInstances.has(address) ? withKnownInPlan(adapted) : adapted;
  });
}

const listArguments = ({ forEach, inputs }: ModuleCall): readonly Expression[] => [
  ...(forEach === undefined ? [] : [forEach]),
  ...inputs.values(),
];

const listDependencies = (resource: Resource): readonly string[] => [
  ...listAddresses(collectResourceExpressions(resource)),
  ...resource.dependsOn,
];

/** Returns the objects that expressions refer to, such as `local.a` or `conn3x_file.web__config`. */
const listAddresses = (expressions: readonly Expression[]): readonly string[] =>
  expressions
    .flatMap(findReferences)
    .flatMap(({ root, steps: [step] }) => (step && "attribute" in step ? [`${root}.${step.attribute}`] : []));

function findReachable(
  from: readonly string[],
  graph: ReadonlyMap<string, readonly string[]>,
): ReadonlySet<string> {
  const found = new Set(from);
  for (const address of found) for (const next of graph.get(address) ?? []) found.add(next);
  return found;
}

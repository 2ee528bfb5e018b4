/**
 * @module Builds maps by host name, which hold per-host local values, module arguments and outputs. Each map is
 * computed once, and a step selects the entry of its host, so the cost is linear in the number of hosts.
 */
import type { LoopVariableNames } from "../../lang/hcl/subexpressions.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { hostNameVariable, whenVariable } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { splitCircuitLocalName, splitResourceName } from "../generated-names.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import { generatedHostVariable } from "../lower/scope.ts";
import { buildAt, type ForExpressionParts, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { readNamedReference } from "./host-values.ts";

type HostMapOwner = Pick<CircuitDeclaration, "name" | "hostValues">;

/**
 * Builds `{ for conn3x_name, conn3x_host in HOSTS : conn3x_name => VALUE }`.
 *
 * @param value a resolved expression that may refer to the two loop variables
 */
export function buildHostMap(hosts: Expression, value: Expression, circuit: HostMapOwner): Expression {
  const build = buildAt(value);
  const { condition, ...parts } = loopOverHosts(hosts, value, circuit);
  const key = build.path(hostNameVariable);
  const all = build.forObject({ ...parts, key });
  return condition === undefined ? all : build.dualForm(all, build.forObject({ ...parts, key, condition }));
}

/**
 * Returns the parts of a `for` expression that evaluates a value for each host.
 *
 * With `-target`, OpenTofu evaluates the loop for the excluded hosts too, although their facts and steps may not exist
 * yet. The loop's condition skips those hosts.
 */
export function loopOverHosts(
  hosts: Expression,
  value: Expression,
  circuit: HostMapOwner,
): ForExpressionParts {
  const entries = new Map<string, Expression>();
  let hasOtherLookups = false;
  visitExpression(value, (node, bound) => {
    hasOtherLookups ||= node.kind === "meant";
    if (node.kind !== "index" || !mentionsHostName(node.key)) return;
    const { root, name } = readNamedReference(node.collection, bound) ?? {};
    if (node.key.kind === "variable" && root && name && hasEntryPerHost(root, name, circuit))
      entries.set(`${root}.${name}`, node);
    else hasOtherLookups ||= startsWithResourceOrModule(node.collection, bound);
  });
  // Testing the whole value also hides its errors, so that test is used only if the entries are not enough.
  const required = hasOtherLookups ? [value] : [...entries.values()];
  return {
    keyName: hostNameVariable,
    valueName: generatedHostVariable,
    collection: hosts,
    value,
    ...(required.length > 0 && { condition: buildCanEvaluate(required, buildAt(value)) }),
  };
}

/**
 * Builds a test of whether all expressions can be evaluated. The comparison keeps the result known if one of the
 * values is unknown.
 */
export const buildCanEvaluate = (expressions: readonly Expression[], build: SyntaxNodeBuilder): Expression =>
  build.call("can", build.equal(build.tuple(expressions), build.nullValue()));

/** Checks whether a value has an entry for every host that the run includes. */
function hasEntryPerHost(root: string, name: string, { name: circuit, hostValues }: HostMapOwner): boolean {
  if (root === "var")
    return hostValues !== undefined && (name === whenVariable || hostValues.variables.has(name));
  if (root === "local")
    return splitCircuitLocalName(name)?.isPerHost === true || hostValues?.locals.has(name) === true;
  return root.startsWith("conn3x_") && splitResourceName(name)?.circuit === circuit;
}

function mentionsHostName(key: Expression): boolean {
  let found = false;
  visitExpression(key, (node) => {
    found ||= node.kind === "variable" && node.name === hostNameVariable;
  });
  return found;
}

function startsWithResourceOrModule(node: Expression, bound: LoopVariableNames): boolean {
  if (node.kind === "attributeAccess") return startsWithResourceOrModule(node.object, bound);
  if (node.kind === "index") return startsWithResourceOrModule(node.collection, bound);
  if (node.kind !== "variable" || bound.has(node.name) || node.name === generatedHostVariable) return false;
  return node.name === "module" || node.name.startsWith("conn3x_");
}

/** @module Describes the groups by which a circuit selects its hosts and steps, so that a plan can detect a renamed group. */

import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isStaticExpression, type LocalValues, visitWithLocals } from "../check/provider-dependency.ts";
import { type CircuitDeclaration, listStepsAndCalls } from "../declare/declaration.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";

/**
 * Builds the value that `checkGroupsExist` reads, which is null if it fails to evaluate.
 *
 * @returns undefined if the circuit tests no group, or if its hosts depend on a resource or data source
 */
export function buildGroupUsage(circuit: CircuitDeclaration, locals: LocalValues): Expression | undefined {
  const isStatic = (node: Expression): boolean =>
    isStaticExpression(node, locals, [], (name) => name.startsWith("provider::conn3x::"));
  if (circuit.hosts === undefined || !isStatic(circuit.hosts)) return undefined;
  const nodes: Expression[] = [];
  visitWithLocals(circuit.hosts, locals, (node) => nodes.push(node));
  const loops = nodes.filter((node) => node.kind === "for").filter(({ collection }) => isStatic(collection));
  const hosts = loops.flatMap(({ condition }) => listRequiredGroups(condition)).filter(isStatic);
  // Other hosts cannot declare an empty group, so a condition would prevent its last member from leaving.
  const isAnsible = nodes.some((node) => node.kind === "call" && node.name.endsWith("::ansible_inventory"));
  const steps = isAnsible ? listStepsAndCalls(circuit) : [];
  const when = steps.flatMap((step) => listRequiredGroups(step.when?.expression)).filter(isStatic);
  if (hosts.length + when.length === 0) return undefined;
  const { call, forTuple, nullValue, object, path, tuple } = buildAt(circuit.hosts);
  const inventories = loops.length > 0 ? loops.map(({ collection }) => collection) : [circuit.hosts];
  const collect = (...attributes: readonly string[]): Expression => {
    // `setunion` rejects null, which an optional attribute can be.
    const value = call("try", call("setunion", path("host", ...attributes)), tuple([]));
    const lists = inventories.map((collection) => forTuple({ valueName: "host", collection, value }));
    return call("toset", call("flatten", tuple(lists)));
  };
  const [populated, empty] = [collect("groups"), collect("vars", "conn3x_empty_groups")];
  return call("try", object({ hosts: tuple(hosts), when: tuple(when), populated, empty }), nullValue());
}

/** Returns the second argument of each call such as `contains(host.groups, "web")`, unless the call is negated. */
function listRequiredGroups(condition: Expression | undefined): readonly Expression[] {
  const [groups, negated] = [[] as Expression[], new Set<Expression>()];
  if (condition === undefined) return groups;
  visitExpression(condition, (node) => {
    if (node.kind === "unary") visitExpression(node.operand, (inner) => negated.add(inner));
    const [list, group] = node.kind === "call" && node.name === "contains" ? node.args : [];
    if (list?.kind === "attributeAccess" && list.name === "groups" && group && !negated.has(node))
      groups.push(group);
  });
  return groups;
}

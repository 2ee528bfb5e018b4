/** @module Finds the inventories behind `hosts`, and lists their groups for the provider of plain OpenTofu and Terraform. */

import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isStaticExpression, type LocalValues, visitWithLocals } from "../check/provider-dependency.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { hostsLocalName } from "../generated-names.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { NormalisedHosts } from "./hosts.ts";

/**
 * Returns the collections that a `hosts` expression filters, directly or through local values. They still contain the
 * hosts that a renamed group has removed from a circuit.
 */
export function listFilteredCollections(hosts: Expression, locals: LocalValues): readonly Expression[] {
  const collections: Expression[] = [];
  visitWithLocals(hosts, locals, (node) => {
    if (node.kind === "for" && node.condition !== undefined) collections.push(node.collection);
  });
  return collections;
}

/**
 * Builds a circuit's entries of `circuit_groups`, by key. Each maps host names to their address, port and groups. The
 * result is empty if the hosts have no groups, or depend on a resource or data source.
 */
export function buildCircuitGroups(
  circuit: CircuitDeclaration,
  { mayHaveGroups }: NormalisedHosts,
  locals: LocalValues,
): readonly (readonly [key: string, hosts: Expression])[] {
  const isStatic = (node: Expression): boolean =>
    isStaticExpression(node, locals, [], (name) => name.startsWith("provider::conn3x::"));
  if (circuit.hosts === undefined || !isStatic(circuit.hosts)) return [];
  if (!mayHaveGroups && !readsGroups(circuit.hosts, locals)) return [];
  const filtered = listFilteredCollections(circuit.hosts, locals).filter(isStatic);
  const own = buildAt(circuit.nameRange).path("local", hostsLocalName(circuit.name));
  const entries = [[`circuit ${circuit.name}`, buildHostMap(own, false)] as const];
  // Circuits that filter the same named value share its key.
  const inventories = filtered.map((collection, index) => {
    const isNamed = collection.kind === "attributeAccess" && collection.object.kind === "variable";
    const name = isNamed ? getReferencePath(collection)?.join(".") : undefined;
    return [`inventory ${name ?? `${circuit.name} ${index}`}`, buildHostMap(collection, true)] as const;
  });
  return [...entries, ...inventories];
}

/** Checks whether a `hosts` expression uses the groups of a host, directly or through local values. */
export function readsGroups(hosts: Expression, locals: LocalValues): boolean {
  let found = false;
  visitWithLocals(hosts, locals, (node) => {
    found ||= node.kind === "attributeAccess" && node.name === "groups";
  });
  return found;
}

/**
 * Builds the map of one collection. A host with an empty name has the groups that are declared without hosts.
 *
 * @param requiresGroups whether to omit the elements without `groups`, which may not be hosts
 */
function buildHostMap(collection: Expression, requiresGroups: boolean): Expression {
  const { call, forObject, forTuple, object, path, string, tuple } = buildAt(collection);
  // Unlike `tostring`, `format` rejects null, which the setting must not contain.
  const readString = (name: string, fallback: Expression = string("")): Expression =>
    call("try", call("format", string("%s"), path("host", name)), fallback);
  const readList = (...attributes: readonly string[]): Expression =>
    call("try", call("sort", path("host", ...attributes)), tuple([]));
  const hosts = forObject({
    keyName: "name",
    valueName: "host",
    collection,
    key: readString("name", path("name")),
    value: call("concat", tuple([readString("address"), readString("port")]), readList("groups")),
    ...(requiresGroups && { condition: call("can", path("host", "groups")) }),
  });
  const lists = forTuple({ valueName: "host", collection, value: readList("vars", "conn3x_empty_groups") });
  const empty = call("concat", tuple([string(""), string("")]), call("distinct", call("flatten", lists)));
  return call("try", call("merge", hosts, object({ "": empty })), object({}));
}

/** @module Builds the local values behind `circuit.NAME.hosts`. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { hostNameVariable } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import {
  factsMemberName,
  factsType,
  hostObjectsLocalName,
  hostsLocalName,
  resourceName,
} from "../generated-names.ts";
import { generatedHostVariable } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { NamedExpression } from "../model.ts";
import { buildCanEvaluate } from "./host-map.ts";

/** Builds the maps from host name to host object that the references to a circuit need. */
export function buildHostObjects({
  name,
  hostsReferences = [],
}: CircuitDeclaration): readonly NamedExpression[] {
  return [false, true].flatMap((withFacts) => {
    const range = hostsReferences.find(({ needsFacts }) => needsFacts === withFacts)?.range;
    if (range === undefined) return [];
    const build = buildAt(range);
    const read = (attribute: string) => build.path(generatedHostVariable, attribute);
    const expression = build.forObject({
      keyName: hostNameVariable,
      valueName: generatedHostVariable,
      collection: build.path("local", hostsLocalName(name)),
      key: build.path(hostNameVariable),
      value: build.object({
        name: build.path(hostNameVariable),
        address: read("address"),
        port: read("port"),
        vars: read("vars"),
        groups: build.call("try", read("groups"), build.tuple([])),
        ...(withFacts && { facts: buildFacts(name, build) }),
      }),
    });
    return [{ name: hostObjectsLocalName(name, withFacts), expression, isPerHost: true, range }];
  });
}

/**
 * Builds a host's facts. Under OpenTofu they are null if `-target` excludes a host whose facts were never gathered.
 * The host stays in the map, so that a list of peers cannot silently become incomplete.
 */
function buildFacts(circuit: string, build: SyntaxNodeBuilder): Expression {
  const facts = build.index(
    build.path(factsType, resourceName(circuit, factsMemberName)),
    build.path(hostNameVariable),
  );
  return build.dualForm(facts, build.conditional(buildCanEvaluate([facts], build), facts, build.nullValue()));
}

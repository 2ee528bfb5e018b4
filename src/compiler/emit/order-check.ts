/**
 * @module Generates the local value that fails a plan of OpenTofu or Terraform if two circuits without an order share a
 * host (rule X13). `compile` reports the hosts that it can evaluate, but others may depend on variables or resources.
 */
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../values/memoize.ts";
import { listDependencies } from "../check/cycles.ts";
import { hostsLocalName } from "../generated-names.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Circuit, Configuration } from "../model.ts";

/** Builds the check of a circuit against the earlier ones of its module. Returns no block if it needs none. */
export function buildOrderCheck(circuit: Circuit, configuration: Configuration): readonly Block[] {
  const circuits = configuration.circuits.filter(needsOrder);
  const follows = (a: Circuit, b: Circuit) =>
    b.sequence.some((address) => indexDependencies(configuration).get(a)!.has(address));
  const others = circuits
    .slice(0, Math.max(0, circuits.indexOf(circuit)))
    .filter((other) => other.hosts.kind !== "object" || circuit.hosts.kind !== "object")
    .filter((other) => !follows(circuit, other) && !follows(other, circuit));
  if (others.length === 0) return [];
  const build = buildAt(circuit.range);
  const listHosts = ({ name }: Circuit) => build.call("keys", build.path("local", hostsLocalName(name)));
  const shared = build.call("setintersection", build.path("names"), listHosts(circuit));
  // A local value cannot have an error message, so it passes its message to `tobool`, which quotes it.
  const message = build.template(
    `Circuit ${circuit.name} shares a host with circuit `,
    build.path("name"),
    `, and the engine would run both at the same time. Add depends_on = [circuit.`,
    build.path("name"),
    `] or concurrent = true to circuit ${circuit.name}.`,
  );
  const check = build.forTuple({
    keyName: "name",
    valueName: "names",
    collection: build.object(Object.fromEntries(others.map((other) => [other.name, listHosts(other)]))),
    value: build.call("tobool", message),
    condition: build.binary(build.call("length", shared), ">", build.number(0)),
  });
  return [build.block("locals", [build.attribute(`conn3x_${circuit.name}__order`, check)])];
}

/** Checks whether a circuit must be ordered relative to the other circuits of its hosts. */
export const needsOrder = ({ isCalled, isConcurrent, sequence }: Circuit): boolean =>
  !isCalled && !isConcurrent && sequence.length > 0;

const indexDependencies = memoize((configuration: Configuration) => {
  const list = listDependencies(configuration);
  return new Map(configuration.circuits.map((circuit) => [circuit, list(circuit.sequence)]));
});

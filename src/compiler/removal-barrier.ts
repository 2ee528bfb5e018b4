/**
 * @module Builds the resource that makes the handlers of a circuit wait for its removals under OpenTofu and Terraform
 * (rule C23).
 *
 * These engines order a deletion only by the dependencies in the state, and a pending handler is not in the state.
 * However, an update waits for the deletion of everything that depended on the updated resource. The barrier therefore
 * precedes the circuit's first step, and its input changes whenever a step or one of its keys is removed.
 */

import { findReferences } from "../lang/eval/references.ts";
import { printExpression } from "../lang/hcl/print/print.ts";
import type { Expression } from "../lang/hcl/syntax-tree.ts";
import { memoize } from "../values/memoize.ts";
import { computeShortHash } from "../values/sha256.ts";
import { getLocalValues, isStaticExpression } from "./check/provider-dependency.ts";
import { hostsLocalName } from "./generated-names.ts";
import { buildAt } from "./lower/syntax-builder.ts";
import type { Circuit, Configuration, ModuleCall, Resource } from "./model.ts";

/** A built-in resource type serves as the barrier, because it has no host and Conn3x does not show it. */
export const barrierType = "terraform_data";

/** Checks whether a resource of a plan or a state is a barrier. */
export const isBarrier = (type: string | undefined, name: string | undefined): boolean =>
  type === barrierType && /^conn3x_.+__steps$/.test(name ?? "");

/** Checks whether a resource address, with or without a module path, is that of a barrier. */
export const isBarrierAddress = (address: string): boolean =>
  isBarrier(address.split(".").at(-2), address.split(".").at(-1));

/** Returns the name of a circuit's barrier, or undefined if no handler can follow the steps of the circuit. */
export function getBarrierName({ name, isCalled, handlers, sequence }: Circuit): string | undefined {
  const callsModules = sequence.some((address) => address.startsWith("module."));
  return isCalled || callsModules || handlers.length > 0 ? `conn3x_${name}__steps` : undefined;
}

/** Builds the `input` of a barrier, which is a hash of the circuit's steps and module calls and of their keys. */
export function buildBarrierInput(circuit: Circuit, configuration: Configuration): Expression {
  const build = buildAt(circuit.range);
  const members = indexMembers(configuration);
  const locals = getLocalValues(configuration);
  const hosts = build.path("local", hostsLocalName(circuit.name));
  const listKeys = (collection: Expression): Expression => {
    const keys = build.forTuple({ keyName: "k", valueName: "v", collection, value: build.path("k") });
    // The member itself reports an invalid `for_each`.
    const value = build.call("try", keys, build.nullValue());
    const isPerHost = findReferences(collection).some(({ root }) => root === "host");
    return isPerHost ? build.forTuple({ valueName: "host", collection: hosts, value }) : value;
  };
  const names: string[] = [];
  const keys = new Map<string, Expression>();
  for (const address of circuit.sequence.toSorted()) {
    const member = members.get(address)!;
    const origin = "origin" in member ? member.origin : undefined;
    // Only a shared handler is notified by the removal of a host.
    if (origin?.isShared) keys.set("hosts", build.call("keys", hosts));
    if (origin?.role === "handler") continue;
    const { forEach } = origin ?? member;
    // If the keys depended on a resource, the barrier could form a cycle with a step.
    const isListed = forEach !== undefined && isStaticExpression(forEach, locals, ["host"], () => true);
    const text = isListed ? printExpression(forEach) : "";
    names.push(`${address} ${text}`);
    if (isListed) keys.set(text, listKeys(forEach));
  }
  const steps = build.string(computeShortHash(names.join("\n")));
  return keys.size === 0
    ? steps
    : build.call("sha1", build.call("jsonencode", build.tuple([steps, ...keys.values()])));
}

const indexMembers = memoize(
  ({ resources, modules }: Configuration) =>
    new Map<string, Resource | ModuleCall>([
      ...resources.map((resource) => [resource.address, resource] as const),
      ...[...modules].map(([name, call]) => [`module.${name}`, call] as const),
    ]),
);

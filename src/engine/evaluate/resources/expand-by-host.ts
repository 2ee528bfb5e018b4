/** @module Expands a step whose `for_each` has known keys on only some of its hosts. */

import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createInnerScope, type Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { dynamicType } from "../../../values/type.ts";
import { objectValue, stringValue, tupleValue, unknownValue, type Value } from "../../../values/value.ts";
import { expandResource, type InstanceExpansionResult } from "./instance-expansion.ts";
import type { ResourceInShard } from "./shard-boundary.ts";

/** The name of a temporary variable. The space prevents collisions with user-defined names. */
const variableName = "given value";

/**
 * Expands a resource like {@link expandResource}. If the keys of a step's `for_each` are not all known, it evaluates
 * them for each host separately.
 *
 * @param assumeKeys returns the values of `each.key` for a host on which they are unknown, or undefined if the expansion
 *   must fail. The `each.value` of these instances is unknown.
 */
export function expandByHost(
  resource: ResourceInShard,
  scope: Scope,
  assumeKeys: (host: string) => readonly string[] | undefined,
): InstanceExpansionResult {
  const whole = expandResource(resource, scope);
  const { forEach, origin } = resource;
  if (!origin?.ownKeys || !hasUnknownKeys(whole) || forEach?.kind !== "call") return whole;
  // The compiler generates `merge([for host in HOSTS : PAIRS]...)`.
  const [loop] = forEach.args;
  if (loop?.kind !== "for") return whole;
  const hosts = evaluate(loop.collection, scope).value.data;
  if (!isEntries(hosts)) return whole;
  const { file, start, end } = forEach;
  const given: Expression = { kind: "variable", name: variableName, file, start, end };
  const expandWith = (expression: Expression, value: Value) =>
    expandResource(
      { ...resource, forEach: expression },
      createInnerScope(scope, new Map([[variableName, value]])),
    );
  const onOneHost = { ...forEach, args: [{ ...loop, collection: given }] };
  const pairs = new Map<string, Value>();
  for (const [name, host] of hosts) {
    const own = expandWith(onOneHost, tupleValue([host]));
    if (own.expansion?.kind === "each") {
      for (const [key, pair] of own.expansion.entries) pairs.set(key, pair);
      continue;
    }
    const keys = hasUnknownKeys(own) ? assumeKeys(name) : undefined;
    if (keys === undefined) return own;
    for (const key of keys)
      pairs.set(
        `${name}/${key}`,
        objectValue({ host, key: stringValue(key), value: unknownValue(dynamicType) }),
      );
  }
  return expandWith(given, objectValue(pairs));
}

const hasUnknownKeys = ({ diagnostics }: InstanceExpansionResult): boolean =>
  diagnostics.some(({ code }) => code === "for-each-not-yet-known");

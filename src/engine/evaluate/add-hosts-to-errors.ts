/**
 * @module Adds host names to errors from expressions that are evaluated once per host. The names are omitted if every
 * host has the same error.
 */

import { isHostsLocalName } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { compareText } from "../../values/set-order.ts";
import { objectValue, type Value } from "../../values/value.ts";

/** The maximum number of host names in a message. Additional hosts appear only as a count. */
const maxListedHosts = 20;

/** Appends a sentence such as `This error occurs on h2 and h3.` to the diagnostic. `hosts` must not be empty. */
export function appendFailingHosts(diagnostic: Diagnostic, hosts: Iterable<string>): Diagnostic {
  const all = [...hosts].sort(compareText);
  const names =
    all.length > maxListedHosts
      ? [...all.slice(0, maxListedHosts), `${all.length - maxListedHosts} more`]
      : all;
  const list = names.length === 1 ? names[0] : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
  return { ...diagnostic, detail: `${diagnostic.detail}\n\nThis error occurs on ${list}.`.trimStart() };
}

/** Returns a key that identifies an error by its summary and source range, regardless of the values in its detail. */
export const expressionErrorKey = ({ summary, range }: Diagnostic): string =>
  JSON.stringify([summary, range?.file.name, range?.start, range?.end]);

/**
 * Adds the names of the failing hosts to the errors from a step's `for_each`. The compiled `for_each` is a single
 * expression that covers all hosts, so this function evaluates it again for each host separately.
 */
export function addFailingHosts(
  diagnostics: readonly Diagnostic[],
  forEach: Expression,
  scope: Scope,
): readonly Diagnostic[] {
  if (diagnostics.length === 0) return diagnostics;
  let hosts: ReadonlyMap<string, Value> = new Map();
  const errorKeysForHosts = (hostMap: Value): readonly string[] => {
    const resolve: Scope["resolve"] = (root, steps) => {
      const found = scope.resolve?.(root, steps);
      const [name, inside] = steps;
      const isHosts = root === "local" && name && "attribute" in name && isHostsLocalName(name.attribute);
      if (!isHosts || inside !== undefined || !(found && "value" in found) || !isEntries(found.value.data))
        return found;
      hosts = found.value.data;
      return { ...found, value: hostMap };
    };
    return evaluate(forEach, { ...scope, resolve }).diagnostics.map(expressionErrorKey);
  };
  // Evaluate once with an empty host map and discard the result. As a side effect, this stores the real host map in
  // `hosts`.
  errorKeysForHosts(objectValue({}));
  const hostResults = [...hosts].map((host) => ({
    name: host[0],
    mistakes: errorKeysForHosts(objectValue(new Map([host]))),
  }));
  const named = new Map<string, Diagnostic>();
  for (const [key, [first]] of Map.groupBy(diagnostics, expressionErrorKey)) {
    const failing = hostResults.filter(({ mistakes }) => mistakes.includes(key)).map(({ name }) => name);
    if (failing.length > 0 && failing.length < hostResults.length)
      named.set(key, appendFailingHosts(first!, failing));
  }
  return [
    ...new Set(diagnostics.map((diagnostic) => named.get(expressionErrorKey(diagnostic)) ?? diagnostic)),
  ];
}

/**
 * @module An expression is written once and evaluated for each host: where it does not fail alike on all, its error names them.
 */

import { isHostsLocalName } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import { groupBy } from "../../values/group-by.ts";
import { compareText } from "../../values/set-order.ts";
import { objectValue, type Value } from "../../values/value.ts";
import { isEntries } from "../../values/walk.ts";

/** More hosts than this are counted. */
const mostHosts = 20;

/** Appends `This error occurs on h2 and h3.` @param hosts not empty */
export function failingOn(diagnostic: Diagnostic, hosts: Iterable<string>): Diagnostic {
  const all = [...hosts].sort(compareText);
  const names = all.length > mostHosts ? [...all.slice(0, mostHosts), `${all.length - mostHosts} more`] : all;
  const list = names.length === 1 ? names[0] : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
  return { ...diagnostic, detail: `${diagnostic.detail}\n\nThis error occurs on ${list}.`.trimStart() };
}

/** Equal for one mistake in one expression, whichever values it shows with. */
export const mistakeKey = ({ summary, range }: Diagnostic): string =>
  JSON.stringify([summary, range?.file.name, range?.start, range?.end]);

/**
 * Names the hosts in the errors of a step's `for_each`. That is one expression over all hosts, so it is evaluated again with
 * one host at a time.
 */
export function namingHosts(
  diagnostics: readonly Diagnostic[],
  forEach: Expression,
  scope: Scope,
): readonly Diagnostic[] {
  if (diagnostics.length === 0) return diagnostics;
  let hosts: ReadonlyMap<string, Value> = new Map();
  const mistakesWith = (only: Value): readonly string[] => {
    const resolve: Scope["resolve"] = (root, steps) => {
      const found = scope.resolve?.(root, steps);
      const [name, inside] = steps;
      const isHosts = root === "local" && name && "attribute" in name && isHostsLocalName(name.attribute);
      if (!isHosts || inside !== undefined || !(found && "value" in found) || !isEntries(found.value.data))
        return found;
      hosts = found.value.data;
      return { ...found, value: only };
    };
    return evaluate(forEach, { ...scope, resolve }).diagnostics.map(mistakeKey);
  };
  // With no host at all, to learn which there are.
  mistakesWith(objectValue({}));
  const tried = [...hosts].map((host) => ({
    name: host[0],
    mistakes: mistakesWith(objectValue(new Map([host]))),
  }));
  const named = new Map<string, Diagnostic>();
  for (const [key, [first]] of groupBy(diagnostics, mistakeKey)) {
    const failing = tried.filter(({ mistakes }) => mistakes.includes(key)).map(({ name }) => name);
    if (failing.length > 0 && failing.length < tried.length) named.set(key, failingOn(first!, failing));
  }
  return [...new Set(diagnostics.map((diagnostic) => named.get(mistakeKey(diagnostic)) ?? diagnostic))];
}

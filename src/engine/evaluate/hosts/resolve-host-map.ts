/**
 * @module Evaluates per-host local values and module variables one host at a time. A step then depends only on the
 * instances of its own host, so it neither waits for later batches nor fails when another host fails.
 */
import { hostNameVariable } from "../../../compiler/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { createInnerScope, type ReferenceResolution } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import type { PathStep } from "../../../values/path.ts";
import { dynamicType } from "../../../values/type.ts";
import { objectValue, stringValue, unknownValue, type Value } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { InstanceBindings } from "../names/instance-bindings.ts";
import { evaluateInModule, type NamedValueResolver } from "../names/named-values.ts";
import type { RecordedResourceReference } from "../resources/resource-values.ts";
import { toDirectLookups } from "./optimize-step-references.ts";

/** A generated map of the form `{ for conn3x_name, conn3x_host in HOSTS : conn3x_name => VALUE }`. */
export interface HostMap {
  /** The full name of the local value or variable, such as `module.a.var.port`. */
  readonly name: string;
  readonly expression: Expression;
  /** The module in whose scope the expression is evaluated. */
  readonly module: ModuleInstance;
  readonly self: InstanceBindings;
}

/**
 * Computes the entry of one host.
 *
 * @param resolver creates scopes in which the loop variables are bound, and adds the host to diagnostics
 * @param keep caches a preliminary value, for expressions that refer back to the entry
 */
export type HostEntryEvaluator = (
  resolver: NamedValueResolver,
  value: Expression,
  accesses: RecordedResourceReference[],
  keep: (value: Value) => void,
) => Value;

/**
 * Resolves a reference to a map by host name. Only the selected entry is evaluated.
 *
 * @param step the index after the name, such as `["web1"]`. Without one, all entries are evaluated.
 */
export function resolveHostMap(
  resolver: NamedValueResolver,
  { name, expression, module, self }: HostMap,
  step: PathStep | undefined,
  accesses: RecordedResourceReference[] | undefined,
  evaluateEntry: HostEntryEvaluator,
): ReferenceResolution {
  const map = toDirectLookups(expression);
  const unknown = { value: unknownValue(dynamicType), consumed: 1 };
  // The compiler replaces a value that is part of a cycle with a placeholder.
  if (map.kind !== "for") return unknown;
  const findHosts = (own: RecordedResourceReference[]) =>
    evaluateInModule(resolver, map.collection, module, self, own);
  const { data: hosts } = resolver.named(name, accesses, findHosts, `hosts of ${name}`);
  if (!isEntries(hosts)) return unknown;
  const getEntry = (host: string, reads: RecordedResourceReference[] | undefined): Value => {
    const key = `${name}[${JSON.stringify(host)}]`;
    const bound = () => new Map([[hostNameVariable, stringValue(host)]]).set(map.valueName, hosts.get(host)!);
    return resolver.named(
      name,
      reads,
      (own, cache) =>
        evaluateEntry(bindHost(resolver, host, bound()), map.value, own, (value) =>
          cache.set(key, { value, accesses: [...own] }),
        ),
      key,
    );
  };
  const host = step && ("key" in step ? step.key : "attribute" in step ? step.attribute : undefined);
  if (host !== undefined && hosts.has(host)) return { value: getEntry(host, accesses), consumed: 2 };
  const value = resolver.named(name, accesses, (own) =>
    objectValue(new Map([...hosts.keys()].map((one) => [one, getEntry(one, own)]))),
  );
  return { value, consumed: 1 };
}

const bindHost = (
  resolver: NamedValueResolver,
  host: string,
  bound: ReadonlyMap<string, Value>,
): NamedValueResolver => ({
  ...resolver,
  scope: (...args) => createInnerScope(resolver.scope(...args), bound),
  report: (diagnostic: Diagnostic) => resolver.report({ ...diagnostic, host }),
});

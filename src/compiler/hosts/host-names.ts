/**
 * @module Derives the names of a circuit's hosts without referring to the resources that supply their addresses.
 *
 * The provider configuration must not depend on a machine. When that machine is replaced, the engine would destroy it
 * before the instances on it, and therefore before the host is drained. The keys of a resource are those of its
 * `for_each` or `count`, so the names can be computed from these arguments instead.
 */

import {
  type Block,
  type Expression,
  type ForExpression,
  findAttribute,
} from "../../lang/hcl/syntax-tree.ts";
import { dependsOnProvider, isStaticExpression, type LocalValues } from "../check/provider-dependency.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { buildAt } from "../lower/syntax-builder.ts";

/** The declarations that a `hosts` expression can refer to. */
export interface HostNameScope {
  readonly locals: LocalValues;
  /** The top-level blocks of the module, including the resources of other providers. */
  readonly blocks: readonly Block[];
}

/**
 * Builds a map from the host names to null. Every file from which an expression was copied is the source of at least
 * one node of the result.
 *
 * @returns undefined if the names themselves depend on a managed resource or a module output
 */
export function deriveHostNames(hosts: Expression, scope: HostNameScope): Expression | undefined {
  const keys = deriveKeys(hosts, scope);
  if (keys === undefined || (keys !== hosts && (hosts.kind === "for" || hosts.kind === "object")))
    return keys;
  const build = buildAt(hosts);
  const [key, value] = [build.path("name"), build.nullValue()];
  return build.forObject({ keyName: "name", valueName: "_", collection: keys, key, value });
}

/** Returns the collection itself if the provider can use it, and otherwise a collection with the same keys. */
function deriveKeys(collection: Expression, scope: HostNameScope): Expression | undefined {
  if (isStaticExpression(collection, scope.locals)) return collection;
  return removeValues(collection, scope) ?? (isAvailable(collection, scope) ? collection : undefined);
}

/** A data source that determines instance keys is always read during the plan, so it cannot delay the provider. */
const isAvailable = (
  expression: Expression,
  { locals }: HostNameScope,
  names: readonly string[] = [],
): boolean =>
  isStaticExpression(expression, locals, ["data", ...names]) && !dependsOnProvider(expression, locals);

function removeValues(collection: Expression, scope: HostNameScope): Expression | undefined {
  switch (collection.kind) {
    case "parentheses":
      return removeValues(collection.inner, scope);
    case "object": {
      const items = collection.items.map(({ key }) => ({ key, value: buildAt(key).nullValue() }));
      return items.every(({ key }) => key.kind === "variable" || isAvailable(key, scope))
        ? { ...collection, items }
        : undefined;
    }
    case "for":
      return removeLoopValues(collection, scope);
    case "call": {
      if (collection.name !== "merge" || collection.expandFinal) return undefined;
      const args = collection.args.flatMap((map) => deriveHostNames(map, scope) ?? []);
      return args.length === collection.args.length ? { ...collection, args } : undefined;
    }
    default: {
      const keys = followReference(collection, scope);
      return keys && keys.file !== collection.file ? buildAt(collection).parentheses(keys) : keys;
    }
  }
}

function removeLoopValues(loop: ForExpression, scope: HostNameScope): Expression | undefined {
  const collection = deriveKeys(loop.collection, scope);
  if (collection === undefined) return undefined;
  const names = [loop.keyName ?? [], collection === loop.collection ? loop.valueName : []].flat();
  return [loop.key, loop.condition].every((part) => part === undefined || isAvailable(part, scope, names))
    ? { ...loop, collection, value: buildAt(loop).nullValue(), grouped: false }
    : undefined;
}

/** Derives the keys of a local value, a resource or a module call. Each is removed from the scope, which ends cycles. */
function followReference(reference: Expression, scope: HostNameScope): Expression | undefined {
  const isDirect = reference.kind === "attributeAccess" && reference.object.kind === "variable";
  const [root, name = ""] = (isDirect && getReferencePath(reference)) || [];
  if (root === "local") {
    const value = scope.locals.get(name);
    const locals = new Map([...scope.locals].filter(([other]) => other !== name));
    return value && removeValues(value, { ...scope, locals });
  }
  const header = root === "module" ? `module ${name}` : `resource ${root} ${name}`;
  const block = scope.blocks.find(
    ({ type, labels }) => [type, ...labels.map(({ value }) => value)].join(" ") === header,
  );
  const forEach = findAttribute(block?.body, "for_each")?.expression;
  if (forEach)
    return deriveKeys(forEach, { ...scope, blocks: scope.blocks.filter((other) => other !== block) });
  const count = findAttribute(block?.body, "count")?.expression;
  return count && isAvailable(count, scope) ? buildAt(count).call("range", count) : undefined;
}

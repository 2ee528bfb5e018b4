/**
 * @module Finds where a host is defined in the configuration, so that errors can point to it. The definition is either
 * in a `hosts` argument or in a local value that the argument refers to.
 */

import { literalKey, type NamedExpression } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Expression, ObjectExpression } from "../../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../../values/memoize.ts";

/** Looks up where each host in a `hosts` argument is defined in the source, for use in error messages. */
export interface HostSourceRanges {
  /**
   * Returns the source location of the host's name, or of the whole `hosts` expression if the name is not a literal
   * key.
   */
  name(host: string): SourceRange;
  /** Returns the source location of the host's definition, which is its value in the `hosts` map. */
  value(host: string): SourceRange;
  /** Returns the source location of a setting's name within a host definition. */
  settingName(host: string, setting: string): SourceRange;
  /** Returns the source location of a setting's value within a host definition. */
  setting(host: string, setting: string): SourceRange;
}

/** The maximum number of local value references to follow. A longer chain could overflow the stack. */
const maxLocalChainLength = 200;

type ObjectExpressionItem = ObjectExpression["items"][number];

/**
 * Creates an object that finds the source location of each host in a `hosts` expression. It follows references to local
 * values and looks inside `merge` and `tomap` calls.
 */
export function createHostRanges(
  hosts: Expression,
  locals: ReadonlyMap<string, NamedExpression>,
): HostSourceRanges {
  /**
   * Finds the key-value pair for `key` in an object expression. `seen` tracks the locals already searched, to avoid
   * infinite recursion.
   */
  const findItem = (object: Expression, key: string, seen: Set<string>): ObjectExpressionItem | undefined => {
    switch (object.kind) {
      case "parentheses":
        return findItem(object.inner, key, seen);
      case "object":
        return indexItems(object.items).get(key);
      case "attributeAccess": {
        if (object.object.kind !== "variable" || object.object.name !== "local") return undefined;
        if (seen.has(object.name) || seen.size === maxLocalChainLength) return undefined;
        const local = locals.get(object.name);
        return local && findItem(local.expression, key, seen.add(object.name));
      }
      case "call":
        if (object.name === "tomap") return object.args[0] && findItem(object.args[0], key, seen);
        return object.name === "merge" && !object.expandFinal
          ? findLastResult(object.args, (arg) => findItem(arg, key, seen))
          : undefined;
      default:
        return undefined;
    }
  };
  const hostItem = (host: string) => findItem(hosts, host, new Set());
  const settingItem = (host: string, setting: string) => {
    const item = hostItem(host);
    return item && findItem(item.value, setting, new Set());
  };
  const value = (host: string): SourceRange => hostItem(host)?.value ?? hosts;
  return {
    name: (host) => hostItem(host)?.key ?? hosts,
    value,
    settingName: (host, setting) => settingItem(host, setting)?.key ?? value(host),
    setting: (host, setting) => settingItem(host, setting)?.value ?? value(host),
  };
}

/** Indexes the items of an object literal by key, so that locating every host takes linear time. The last item wins. */
const indexItems = memoize(
  (items: readonly ObjectExpressionItem[]) => new Map(items.map((item) => [literalKey(item.key), item])),
);

/**
 * Returns the last defined result of `find`. The search runs backwards because later arguments of `merge` take
 * precedence.
 */
function findLastResult<T, R>(items: readonly T[], find: (item: T) => R | undefined): R | undefined {
  for (const item of items.toReversed()) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

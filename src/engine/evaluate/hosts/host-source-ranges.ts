/**
 * @module Finds the source range of a host definition, either in a circuit's `hosts` argument or in a local value that
 * it refers to.
 */

import { literalKey, type NamedExpression } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Expression, ObjectExpression } from "../../../lang/hcl/syntax-tree.ts";

/** Looks up the source ranges of the hosts of one circuit. */
export interface HostSourceRanges {
  /** Returns the range of the host's name, or of the whole `hosts` expression if the name is not a literal key. */
  name(host: string): SourceRange;
  /** Returns the range of the host's value. */
  value(host: string): SourceRange;
  /** Returns the range of the name of a host setting. */
  settingName(host: string, setting: string): SourceRange;
  /** Returns the range of the value of a host setting. */
  setting(host: string, setting: string): SourceRange;
}

/** The maximum number of local value references to follow. A longer chain could overflow the stack. */
const maxLocalChainLength = 200;

type ObjectExpressionItem = ObjectExpression["items"][number];

/** Creates the range lookup for a `hosts` expression. It follows local values and calls of `merge` and `tomap`. */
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
        return object.items.findLast((item) => literalKey(item.key) === key);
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

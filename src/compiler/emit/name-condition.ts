/**
 * @module Moves a long condition that the fallbacks of several settings repeat (rule L4) into a local value:
 *
 *     shell = try(each.value.value.shell, local.conn3x_web__user_when[each.key] ? each.value.value.shell : null)
 *
 * With `-target`, the engines evaluate a local value for the excluded hosts too, so it must not fail. The `when`
 * argument therefore keeps its own expression, and reports any error in it.
 */
import { print } from "../../lang/hcl/print/print-expression.ts";
import { type Expression, findAttribute, type HclBody } from "../../lang/hcl/syntax-tree.ts";
import { conditionLocalName } from "../generated-names.ts";
import { rewriteBody, rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Resource } from "../model.ts";
import { replaceIterator } from "./share-logins.ts";

/** The length in characters up to which a condition is as easy to read as a reference to it. */
const maxInlineLength = 60;

/**
 * Returns the body of a compiled resource whose fallbacks read the condition from a local value, if that is shorter.
 *
 * @param collection the elements of the resource's `for_each`
 * @param declare receives the local value
 */
export function nameCondition(
  resource: Resource,
  collection: Expression,
  declare: (name: string, expression: Expression) => void,
): HclBody {
  const condition = findAttribute(resource.body, "when")?.expression;
  const text = condition === undefined ? "" : print(condition).text;
  if (condition === undefined || text.length <= maxInlineLength) return resource.body;
  const build = buildAt(condition);
  const name = conditionLocalName(resource.name);
  let uses = 0;
  const replaceCondition = (fallback: Expression) =>
    rewriteExpression(fallback, (node) => {
      if (node.kind !== "conditional") return undefined;
      if (![text, `(${text})`].includes(print(node.condition).text)) return node;
      uses++;
      return { ...node, condition: build.index(build.path("local", name), build.path("each", "key")) };
    });
  const body = rewriteBody(resource.body, (value) =>
    isFallbackCall(value) ? { ...value, args: [value.args[0]!, replaceCondition(value.args[1]!)] } : value,
  );
  // The local value repeats the condition once more, and adds a loop.
  if (uses * (text.length - maxInlineLength) <= text.length) return resource.body;
  const [keyName, valueName] = ["each_key", "each_value"];
  const each = { key: build.path(keyName), value: build.path(valueName) };
  const value = build.call("try", replaceIterator(condition, "each", each), build.nullValue());
  declare(name, build.forObject({ keyName, valueName, collection, key: each.key, value }));
  return body;
}

/** Recognises a result of `addSettingFallbacks`, which has the same source range as its second argument. */
const isFallbackCall = (node: Expression): node is Expression & { kind: "call" } =>
  node.kind === "call" && node.name === "try" && node.args.length === 2 && node.args[1]!.start === node.start;

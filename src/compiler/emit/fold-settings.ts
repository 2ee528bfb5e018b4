/**
 * @module Shortens the objects that copy every login setting of a host whose type is not known at compile time.
 *
 *     { name = name, user = try(host.user, null), agent = try(host.agent, null), … }
 *     merge({ name = name }, { for setting in ["user", "agent", …] : setting => try(host[setting], null) })
 *
 * Both forms have the same type, and the same unknown and sensitive parts.
 */

import { print } from "../../lang/hcl/print/print-expression.ts";
import type { LoopVariableNames } from "../../lang/hcl/subexpressions.ts";
import type { Expression, ObjectExpression, ObjectItem } from "../../lang/hcl/syntax-tree.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";

/** The number of similar attributes from which a loop is easier to read. */
const minimumCount = 10;
const loopVariable = "setting";

/** Replaces the attributes of generated objects that differ only in their name with a `for` expression. */
export const foldSettings = (expression: Expression, outer?: LoopVariableNames): Expression =>
  rewriteExpression(
    expression,
    (node, bound) => (node.kind === "object" && isFoldable(node, bound) ? fold(node, bound) : undefined),
    outer,
  );

/** A generated object has the same source range as its keys. The user's own objects stay as they were written. */
const isFoldable = ({ items, start }: ObjectExpression, bound: LoopVariableNames): boolean =>
  items.length >= minimumCount &&
  !bound.has(loopVariable) &&
  items.every(({ key }) => key.kind === "variable" && key.start === start);

function fold(object: ObjectExpression, bound: LoopVariableNames): Expression | undefined {
  const build = buildAt(object);
  const groups = [
    ...Map.groupBy(object.items, (item) => print(generalise(item, bound)).text).values(),
  ].filter((group) => group.length >= minimumCount);
  if (groups.length === 0) return undefined;
  const loops = groups.map((group) =>
    build.forObject({
      valueName: loopVariable,
      collection: build.tuple(group.map((item) => build.string(getName(item)))),
      key: build.path(loopVariable),
      value: generalise(group[0]!, bound),
    }),
  );
  const items = object.items
    .filter((item) => !groups.some((group) => group.includes(item)))
    .map((item) => ({ ...item, value: foldSettings(item.value, bound) }));
  return build.call("merge", ...(items.length === 0 ? [] : [{ ...object, items }]), ...loops);
}

const getName = ({ key }: ObjectItem): string => print(key).text;

/** Rewrites the value of an attribute such as `user`, so that `host.user` becomes `host[setting]`. */
const generalise = (item: ObjectItem, outer: LoopVariableNames): Expression =>
  rewriteExpression(
    item.value,
    (node, bound) => {
      if (node.kind !== "attributeAccess" || node.name !== getName(item)) return undefined;
      // The language does not allow a computed name in a reference such as `var.user`.
      if (node.object.kind === "variable" && !bound.has(node.object.name)) return undefined;
      const build = buildAt(node);
      return build.index(node.object, build.path(loopVariable));
    },
    outer,
  );

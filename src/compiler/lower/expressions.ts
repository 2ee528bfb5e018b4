/** @module Collects the expressions in a resource or block body. */

import { type Expression, findAttribute, type HclBody } from "../../lang/hcl/syntax-tree.ts";
import type { EphemeralResource } from "../ephemeral-model.ts";
import type { Resource } from "../model.ts";

/** Returns every expression that the engine evaluates for a resource, including its `lifecycle` conditions. */
export function collectResourceExpressions({
  forEach,
  count,
  body,
  lifecycle,
}: Resource): readonly Expression[] {
  return [
    ...[forEach, count].filter((expression) => expression !== undefined),
    ...collectBodyExpressions(body),
    ...(lifecycle === undefined ? [] : collectBodyExpressions(selectEvaluatedItems(lifecycle))),
  ];
}

/** Returns every expression that the engine evaluates to open an ephemeral resource. */
export const collectEphemeralExpressions = ({
  forEach,
  count,
  body,
}: EphemeralResource): readonly Expression[] => [
  ...[forEach, count].filter((expression) => expression !== undefined),
  ...collectBodyExpressions(body),
];

/** The items of a `lifecycle` block that refer to values. `ignore_changes` lists names, and an unknown item may do so too. */
const evaluatedItems: readonly string[] = [
  "enabled",
  "prevent_destroy",
  "replace_triggered_by",
  "precondition",
  "postcondition",
];

const selectEvaluatedItems = (lifecycle: HclBody): HclBody => ({
  ...lifecycle,
  items: lifecycle.items.filter((item) =>
    evaluatedItems.includes(item.kind === "block" ? item.type : item.name),
  ),
});

/** Returns the iterator names of all `dynamic` blocks in a body. The name defaults to the block's label. */
export const collectIteratorNames = (body: HclBody): readonly string[] =>
  body.items.flatMap((item) => {
    if (item.kind === "attribute") return [];
    const [label] = item.type === "dynamic" ? item.labels : [];
    const iterator = item.type === "dynamic" ? findIteratorArgument(item.body) : undefined;
    const own = (iterator && readIteratorName(iterator)) ?? label?.value;
    return [...(own === undefined ? [] : [own]), ...collectIteratorNames(item.body)];
  });

/** Returns the expression of the `iterator` argument in the body of a `dynamic` block. */
const findIteratorArgument = (body: HclBody): Expression | undefined =>
  findAttribute(body, "iterator")?.expression;

/** Returns the name that an `iterator` argument specifies, or undefined if it is not a single identifier. */
export const readIteratorName = (expression: Expression): string | undefined =>
  expression.kind === "variable" ? expression.name : undefined;

/**
 * Returns all expressions in a body in source order, except `iterator` arguments, which are names rather than values.
 */
export const collectBodyExpressions = (body: HclBody): readonly Expression[] =>
  body.items.flatMap((item) => {
    if (item.kind === "attribute") return [item.expression];
    const iterator = item.type === "dynamic" ? findIteratorArgument(item.body) : undefined;
    return collectBodyExpressions(item.body).filter((expression) => expression !== iterator);
  });

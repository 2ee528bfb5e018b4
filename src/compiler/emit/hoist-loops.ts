/**
 * @module Moves the expensive expressions of steps with `for_each` into local values, which are evaluated only once:
 *
 *     locals {
 *       conn3x_web__keys_for_each  = merge([for host in local.conn3x_web_hosts : { … }]...)
 *       conn3x_web__user_instances = conn3x_user.web__user
 *     }
 *
 * For each instance that it plans, OpenTofu evaluates the whole `for_each` argument again. For each reference to a
 * resource, it also decodes all instances of that resource. Both costs grow with the square of the number of hosts.
 * Source: `NodeAbstractResourceInstance.plan` and `evaluationStateData.GetResource` in OpenTofu's `internal/tofu`.
 *
 * OpenTofu still searches the whole `for_each` value for marks, twice for each instance. In a module, each element has
 * a host with its logins, so the resource iterates only over the keys and looks up its element. Other circuits keep
 * `each.value`, which is shorter, and whose parts the engines show in their errors.
 *
 * A local value holds a resource unchanged, so each attribute of each instance stays as sensitive or unknown as it was.
 * The model keeps the direct references, from which the embedded engine derives the dependencies of each host.
 */
import {
  type Attribute,
  type Block,
  type Expression,
  findAttribute,
  type HclBody,
} from "../../lang/hcl/syntax-tree.ts";
import { forEachLocalName, instancesLocalName, itemsLocalName } from "../generated-names.ts";
import { type ExpressionReplacer, rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration, Resource } from "../model.ts";
import { nameCondition } from "./name-condition.ts";

/** The arguments that accept only direct references. */
const staticArguments = ["depends_on", "replace_triggered_by", "ignore_changes"];

/** Declares a local value, and returns a reference to it. */
type Hoist = (name: string, expression: Expression) => Expression;

const referToLocal: Hoist = (name, expression) => buildAt(expression).path("local", name);

/**
 * Returns the blocks of a circuit, with a `locals` block before each resource that needs new local values.
 * @param blocks the results of `prepareBlock`, whose rewrites recognise only direct references
 */
export function hoistLoops(blocks: readonly Block[], configuration: Configuration): readonly Block[] {
  const byAddress = new Map(configuration.resources.map((resource) => [resource.address, resource]));
  const declared = new Set<string>();
  return blocks.flatMap((block) => {
    const resource = byAddress.get(block.labels.map(({ value }) => value).join("."));
    if (resource === undefined) return [block];
    // With the start of the step's own range, the new block would receive the step's comments.
    const build = buildAt({ ...block.header, start: block.header.end });
    const locals: Attribute[] = [];
    const { body } = referToLoopLocals(
      { ...resource, body: block.body, forEach: findAttribute(block.body, "for_each")?.expression },
      configuration,
      (name, expression) => {
        if (!declared.has(name)) locals.push(build.attribute(name, expression));
        declared.add(name);
        return referToLocal(name, expression);
      },
    );
    return [...(locals.length === 0 ? [] : [build.block("locals", locals)]), { ...block, body }];
  });
}

/** Returns the resource of a step or handler with the references to local values that the compiled file has. */
export function referToLoopLocals(
  resource: Resource,
  { resources, circuits, beforeOverrides }: Configuration,
  hoist = referToLocal,
): Resource {
  const { circuit, ownKeys, role } = resource.origin!;
  // An override file may use `each.value`, and is not rewritten.
  const looksUpItems =
    ownKeys && !beforeOverrides && circuits.some((one) => one.name === circuit && one.isCalled);
  const items = looksUpItems ? hoist(itemsLocalName(resource.name), resource.forEach!) : undefined;
  const hoistReference: ExpressionReplacer = (node, bound) => {
    if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return undefined;
    const root = node.object.name;
    if (!root.startsWith("conn3x_") || bound.has(root)) return undefined;
    const target = resources.find(({ type, name }) => name === node.name && type === root)?.origin;
    if (target?.circuit !== circuit || target.role !== "step") return undefined;
    // Between steps with one instance per host, the gain is too small to justify the indirection.
    return ownKeys || target.ownKeys ? hoist(instancesLocalName(node.name), node) : undefined;
  };
  const rewrite = (expression: Expression): Expression =>
    ownKeys && expression === resource.forEach
      ? hoist(forEachLocalName(resource.name), items ? buildOwnKeys(items) : expression)
      : rewriteExpression(items ? lookUpItem(expression, items) : expression, hoistReference);
  // The triggers of a handler name the notifying steps themselves (C7).
  const unchanged = role === "handler" ? [...staticArguments, "triggers"] : staticArguments;
  const rewriteArguments = (body: HclBody): HclBody => ({
    ...body,
    items: body.items.map((item) => {
      if (item.kind === "block") return { ...item, body: rewriteArguments(item.body) };
      return unchanged.includes(item.name) ? item : { ...item, expression: rewrite(item.expression) };
    }),
  });
  const forEach = resource.forEach && rewrite(resource.forEach);
  const body = forEach ? nameCondition(resource, items ?? forEach, hoist) : resource.body;
  return { ...resource, forEach, body: rewriteArguments(body) };
}

/** Builds a map from the key of each instance to the step's own key. */
function buildOwnKeys(collection: Expression): Expression {
  const build = buildAt(collection);
  const [key, value] = [build.path("k"), build.path("v", "key")];
  return build.forObject({ keyName: "k", valueName: "v", collection, key, value });
}

/** Adapts the uses of `each.value` to a resource whose `for_each` is the result of {@link buildOwnKeys}. */
const lookUpItem = (expression: Expression, items: Expression): Expression =>
  rewriteExpression(expression, (node, bound) => {
    if (node.kind !== "attributeAccess" || bound.has("each")) return undefined;
    const build = buildAt(node);
    if (node.name === "key" && isEachValue(node.object)) return node.object;
    return isEachValue(node) ? build.index(items, build.path("each", "key")) : undefined;
  });

const isEachValue = (node: Expression): boolean =>
  node.kind === "attributeAccess" &&
  node.name === "value" &&
  node.object.kind === "variable" &&
  node.object.name === "each";
